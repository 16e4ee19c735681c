// Our side of paired measurements: runs named benchmarks on request, a line of JSON each way.
import { createInterface } from 'node:readline';
import { messageBenchmarks } from '../../messages/workers/messages.ts';
import { kvBenchmarks } from '../../ring/workers/kv.ts';
import { ringBenchmarks } from '../../ring/workers/ring.ts';
import { Params, type Prepare, type Run, sample } from './measure.ts';

const benchmarks: Readonly<Record<string, Prepare>> = {
  ...messageBenchmarks,
  ...ringBenchmarks,
  ...kvBenchmarks,
};

interface Request {
  readonly bench: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly ms: number;
}

let prepared: { readonly key: string; readonly run: Run } | undefined;

async function answer(request: Request): Promise<object> {
  const key = JSON.stringify([request.bench, request.params]);
  if (prepared?.key !== key) {
    const prepare = benchmarks[request.bench];
    if (prepare === undefined) return { error: `unknown benchmark ${request.bench}` };
    prepared = undefined;
    globalThis.gc?.();
    prepared = { key, run: await prepare(new Params(request.params)) };
  }
  return sample(prepared.run, request.ms);
}

for await (const line of createInterface({ input: process.stdin })) {
  const request: Request = JSON.parse(line);
  process.stdout.write(`${JSON.stringify(await answer(request))}\n`);
}

// Stores and rings that were measured would go on.
process.exit(0);
