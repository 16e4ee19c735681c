// Builds every program that the interop tests start, so that the tests need not wait for compilers.
import { type GoProgram, goBinary } from './harness/build.ts';
import { builtRelease, RELEASES } from './harness/releases.ts';
import { nodeBinary, sqliteDriverDir } from './harness/sqlite.ts';

const programs: readonly GoProgram[] = [
  'peer',
  'peer-current',
  'faultnet',
  'netprobe',
  'certs',
  'ringdiff',
  'linearizable',
  'hashicorp',
  'coredns',
];

for (const commit of RELEASES) console.log(await builtRelease(commit));
for (const program of programs) console.log(await goBinary(program));
console.log(await nodeBinary(22), await nodeBinary(24), await sqliteDriverDir());
