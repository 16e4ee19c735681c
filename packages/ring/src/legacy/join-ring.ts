import { checkOptions, untilAborted, withoutUndefined } from '@ml/runtime';
import { RING_DEFAULTS } from '../join/defaults.ts';
import { ForeignRingGuard } from '../join/foreign.ts';
import type { JoinRingOptions, RingStore } from '../join/join-types.ts';
import type { OwnEntry } from '../lifecycle/own-entry.ts';
import type { CommonLifecyclerOptions } from '../lifecycle/types.ts';
import { ringCodec } from '../model/codec.ts';
import { INSTANCE_OPTIONS } from '../options.ts';
import { createRing, type Ring } from '../reader/ring.ts';
import { createLifecycler, type Lifecycler } from './lifecyclers.ts';

/** @deprecated Use `JoinRingOptions`: `instance` replaces `identity`, and the runtime comes from `kv`. */
export interface RingMembershipOptions
  extends Omit<CommonLifecyclerOptions, 'name' | 'client'>,
    Pick<JoinRingOptions, 'config' | 'joinForeign'> {
  readonly kv: Pick<RingStore, 'client' | 'memberlist' | 'dependents'>;
  readonly name?: string;
}

/** @deprecated Use `JoinedRing`. */
export interface RingMembership extends AsyncDisposable {
  readonly ring: Ring;
  readonly lifecycler: Lifecycler;
  close(): Promise<void>;
}

export function hasIdentity(options: object): options is RingMembershipOptions {
  return 'identity' in options && 'runtime' in options;
}

export async function joinWithIdentity(options: RingMembershipOptions): Promise<RingMembership> {
  const { kv, key, name = key, runtime, metrics, identity, signal, joinForeign = false } = options;
  checkOptions(
    'joinRing',
    options,
    { ...INSTANCE_OPTIONS, kv, key, name, runtime, metrics, signal, joinForeign },
    runtime.log,
  );
  const config = { ...RING_DEFAULTS, ...withoutUndefined(options.config ?? {}) };
  const waiting = signal && { signal };
  const common = { name, key, config, client: kv.client(ringCodec), runtime, metrics, ...waiting };
  const ring = await createRing(common);
  let lifecycler: Lifecycler | undefined;
  let own: OwnEntry | undefined;
  let attachment: Disposable | undefined;
  const leave = async (): Promise<void> => await lifecycler?.close();
  const close = (): Promise<void> =>
    leave()
      .finally(() => attachment?.[Symbol.dispose]())
      .finally(() => ring.close());
  try {
    const guard = joinForeign
      ? undefined
      : new ForeignRingGuard(ring, identity, runtime, kv.memberlist);
    const refusal = await guard?.refusal();
    if (refusal !== undefined) throw refusal;
    const { tokenGenerator, tokensStore, flush } = options;
    const instance = {
      ...common,
      identity,
      tokenGenerator,
      tokensStore,
      flush,
      flushTimeoutMs: options.flushTimeoutMs,
      onEntry: (entry: OwnEntry) => {
        own = entry;
      },
    };
    lifecycler = await createLifecycler(instance);
    attachment = kv.dependents?.add({
      leave: async (deadline) => {
        await untilAborted(leave(), deadline, 'leaving the ring').finally(() => own?.withdraw());
        kv.memberlist?.wakeGossip?.({ toAll: true });
      },
      stop: () => {
        own?.phases.send('stop');
        void ring.close();
      },
    });
    void guard?.watch(leave);
    await untilAborted(
      lifecycler.waitActive(waiting),
      own?.phases.signalOf('stopped'),
      'waiting for ACTIVE',
    );
    return { ring, lifecycler, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}
