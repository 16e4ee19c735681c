/** The ring's codec beside protobufjs: `npx tsx bench/protobuf/main.ts`. Needs a build. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { compileWorkers, workerArgs } from '../lib/compile.ts';
import { writeFigures } from '../lib/report.ts';

const SCHEMA = join(import.meta.dirname, '../../packages/ring/proto/ring.proto');
const { version } = createRequire(import.meta.url)('protobufjs/package.json');

compileWorkers();
const output = execFileSync(process.execPath, workerArgs('protobuf/workers/protobuf', SCHEMA));
writeFigures(
  'protobuf',
  {
    title: 'The ring codec beside protobufjs',
    command: 'npx tsx bench/protobuf/main.ts',
    peers: `protobufjs ${version}`,
    notes: [
      "Each figure is protobufjs's CPU time ÷ ours: the median of five alternating turns. Both sides use our Snappy.",
      'Only ours also validates the ring. A known ring is one that the receiver already has, as in most push/pulls.',
    ],
  },
  String(output)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line)),
);
