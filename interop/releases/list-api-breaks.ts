// Prints the API changes that can break programs of a release: pnpm api:breaks [commit ...]
import { RELEASES } from '../harness/releases.ts';
import { breaksSince, isAccepted } from './released-api.ts';

const commits = process.argv.slice(2);
for (const commit of commits.length > 0 ? commits : RELEASES) {
  const breaks = (await breaksSince(commit)).filter((line) => !isAccepted(commit, line));
  console.log([...breaks, `${breaks.length} breaking changes since ${commit}`].join('\n'));
  if (breaks.length > 0) process.exitCode = 1;
}
