// prepare.ts server|go|releases: builds or downloads what the interop tests start, so that they need no network.
import { type GoProgram, goBinary, serverMain } from './harness/build.ts';
import { builtRelease, RELEASES } from './harness/releases.ts';

const programs: readonly GoProgram[] = [
  'peer',
  'peer-current',
  'faultnet',
  'netprobe',
  'certs',
  'discover',
  'ringdiff',
  'linearizable',
  'hashicorp',
  'coredns',
];

switch (process.argv[2]) {
  case 'server':
    console.log(await serverMain());
    break;
  case 'go':
    for (const program of programs) console.log(await goBinary(program));
    break;
  case 'releases':
    for (const commit of RELEASES) console.log(await builtRelease(commit));
    break;
  default:
    throw new RangeError('name what to prepare: server, go or releases');
}
