import type { KvClient } from '@ml/kv';
import { MlError, type Runtime, sleep } from '@ml/runtime';
import { RingDesc } from '../model/desc.ts';
import type { TokenGenerator } from './token-generator.ts';

const POLL_MS = 1000;
const LIMIT_MS = 300_000;

/**
 * Waits until the token generator lets the instance take tokens. Asks it once a second, and after 5 minutes continues
 * with a warning. R-42
 */
export async function waitUntilCanJoin(options: {
  readonly client: KvClient<RingDesc>;
  readonly key: string;
  readonly name: string;
  readonly runtime: Runtime;
  readonly generator: TokenGenerator;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { runtime, generator, signal } = options;
  if (!generator.waitsForOthers) return;
  const started = runtime.clock.now();
  for (;;) {
    signal.throwIfAborted();
    const blockedReason = await findBlockedReason(options);
    if (blockedReason === undefined) return;
    if (runtime.clock.now() - started >= LIMIT_MS) {
      runtime.log.warn(
        { ring: options.name, err: blockedReason, limitMs: LIMIT_MS },
        'joining although instances that should join first are missing',
      );
      return;
    }
    await sleep(runtime, POLL_MS, { signal });
  }
}

async function findBlockedReason(options: {
  readonly client: KvClient<RingDesc>;
  readonly key: string;
  readonly generator: TokenGenerator;
}): Promise<unknown> {
  try {
    const ring = await options.client.get(options.key);
    // Awaited, because TypeScript accepts an async function here.
    await options.generator.checkCanJoin(ring ?? RingDesc.empty);
    return undefined;
  } catch (error) {
    // Any error other than an `MlError` comes from a bug, not from the store or the generator, and is rethrown.
    if (!MlError.is(error)) throw error;
    return error;
  }
}
