// prepare.ts server|go|releases|sqlite: builds or downloads what the interop tests start, so that they need no network.
import { type GoProgram, goBinary, serverMain } from './harness/build.ts';
import { builtRelease, RELEASES } from './harness/releases.ts';
import { NODE_RANGE, nodeBinary, sqliteDriverDir } from './harness/sqlite.ts';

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
    for (const version of NODE_RANGE) console.log(await nodeBinary(version));
    break;
  case 'releases':
    for (const commit of RELEASES) console.log(await builtRelease(commit));
    break;
  case 'sqlite':
    console.log(await nodeBinary(22), await nodeBinary(24), await sqliteDriverDir());
    break;
  default:
    throw new RangeError('name what to prepare: server, go, releases or sqlite');
}
