import { seededRandom } from '../../packages/runtime/src/index.ts';
import { fnv1a } from '../../packages/wire/src/index.ts';
import { randomInput, shrunk } from './mutate.ts';
import type { FuzzTarget } from './target.ts';

/** More CPU time than any input may take. */
const MAX_INPUT_MS = 2000;

/** An input that has not come to its end by then never will. */
const MAX_SETTLE_MS = 240_000;

/** By the wall clock, a busy machine would try few inputs, and take each for slow. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** How much CPU time a target gets, and from which seed its inputs are drawn. */
export interface FuzzOptions {
  readonly seconds: number;
  readonly seed: number;
}

/** What came out: how many inputs were tried, and the one that failed, made as short as possible. */
export interface FuzzResult {
  readonly inputs: number;
  readonly failure?: { readonly input: Uint8Array; readonly error: unknown };
}

/** Gives a target random inputs until the time is over or one fails. The same seed gives the same inputs. */
export async function fuzz(target: FuzzTarget, options: FuzzOptions): Promise<FuzzResult> {
  const { stackTraceLimit } = Error;
  // Most inputs end in an error, and half of their time would go into its stack trace.
  Error.stackTraceLimit = 0;
  const { inputs, failed } = await search(target, options);
  Error.stackTraceLimit = stackTraceLimit;
  if (failed === undefined) return { inputs };
  return { inputs, failure: { input: failed, error: await errorOf(target, failed) } };
}

/** Tries inputs until one fails, and makes that as short as possible. */
async function search(
  target: FuzzTarget,
  options: FuzzOptions,
): Promise<{ readonly inputs: number; readonly failed?: Uint8Array }> {
  const random = seededRandom(options.seed);
  const endMs = cpuMs() + options.seconds * 1000;
  let inputs = 0;
  do {
    const input = randomInput(random, target.seeds ?? []);
    inputs += 1;
    const startMs = performance.now();
    const error = await errorOf(target, input);
    if (error === undefined) continue;
    // Many more runs of a slow input would take too long.
    if (performance.now() - startMs > MAX_INPUT_MS) return { inputs, failed: input };
    const fails = async (each: Uint8Array): Promise<boolean> =>
      (await errorOf(target, each)) !== undefined;
    return { inputs, failed: await shrunk(input, fails) };
  } while (cpuMs() < endMs);
  return { inputs };
}

/** What a target throws for an input; undefined if it takes it. */
export async function errorOf({ run }: FuzzTarget, input: Uint8Array): Promise<unknown> {
  let tookMs = 0;
  // The first run can include the target's start-up, so an input counts as slow only if a second run is slow too.
  for (let attempt = 0; attempt < 2; attempt++) {
    const startMs = cpuMs();
    try {
      // A copy, so that a target cannot change the input.
      const running = run(input.slice(), seededRandom(fnv1a(input)));
      if (running !== undefined) await settled(running);
    } catch (error) {
      return error;
    }
    tookMs = cpuMs() - startMs;
    if (tookMs < MAX_INPUT_MS) return undefined;
  }
  return new RangeError(`the input took ${Math.round(tookMs)} ms of CPU time`);
}

/** Waits for a promise, but not for ever. */
function settled(work: Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new RangeError(`the input did not come to its end within ${MAX_SETTLE_MS} ms`));
    }, MAX_SETTLE_MS);
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}
