/**
 * Writes the commit of this build to dist/build.json, for `ml-server -version`. ML_BUILD_REVISION and ML_BUILD_BRANCH say
 * it where there is no git checkout, as in a container build. Also copies the alert rules and the dashboards into the package.
 * Both come from outside the package, so they cannot be part of its cached build.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { env } from 'node:process';

function git(...args: readonly string[]): string | undefined {
  try {
    const output = execFileSync('git', args, { cwd: import.meta.dirname, stdio: 'pipe' });
    return output.toString().trim();
  } catch {
    return undefined;
  }
}

const {
  ML_BUILD_REVISION: revision = git('rev-parse', '--short=12', 'HEAD'),
  ML_BUILD_BRANCH: branch = git('rev-parse', '--abbrev-ref', 'HEAD'),
} = env;
const file = new URL('dist/build.json', import.meta.url);
writeFileSync(file, `${JSON.stringify({ revision, branch })}\n`);

for (const directory of ['prometheus', 'grafana']) {
  const source = new URL(`../../deploy/${directory}`, import.meta.url);
  cpSync(source, new URL(`dist/${directory}`, import.meta.url), { recursive: true });
}
