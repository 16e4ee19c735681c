import { asRegisterer, type PromRegistry, type Registerer } from '@ml/metrics';
import {
  assert,
  type Runtime,
  sleep,
  TimeoutError,
  warnUnknownOptions,
  withoutUndefined,
} from '@ml/runtime';
import { RING_DEFAULTS } from '../defaults.ts';
import { ForeignRingGuard } from '../foreign.ts';
import {
  type JoinedRing,
  type JoinRingOptions,
  joinRing as joinCurrent,
  type RingStore,
} from '../join-ring.ts';
import type { CommonLifecyclerOptions } from '../lifecycle/types.ts';
import { TooFewHealthyInstancesError } from '../lookup/errors.ts';
import type { Operation } from '../lookup/operation.ts';
import {
  ignoreUnhealthyStrategy as anyHealthy,
  type Candidates,
  quorumStrategy as majority,
  type ReplicationStrategy,
} from '../lookup/replication-strategy.ts';
import { RingView } from '../lookup/view.ts';
import { ringCodec } from '../model/codec.ts';
import { compareRings as compare, type RingDifference } from '../model/compare.ts';
import { RingDesc } from '../model/desc.ts';
import { InstanceDesc } from '../model/instance.ts';
import type { InstanceState } from '../model/instance-state.ts';
import { Tokens } from '../model/tokens.ts';
import { INSTANCE_OPTIONS } from '../options.ts';
import type { ReadRing } from '../read-ring.ts';
import { createRing as createCurrent, type Ring, type RingOptions } from '../ring.ts';
import { GoRand as Generator, shuffleShardSeed } from '../shard/go-rand.ts';
import { createLifecycler, type Lifecycler } from './lifecyclers.ts';

/** @deprecated Implement `required()` of `ReplicationStrategy`. */
export interface MaxErrorsStrategy {
  readonly canExpand: boolean;
  /** @deprecated Use `required()`. */
  maxErrors(candidates: Candidates): number;
}

/** A majority of the replicas must answer, as in dskit's default strategy. */
export const quorumStrategy: ReplicationStrategy & MaxErrorsStrategy = withMaxErrors(majority);

/** One healthy replica is enough, as in dskit's strategy that ignores unhealthy instances. */
export const ignoreUnhealthyStrategy: ReplicationStrategy & MaxErrorsStrategy =
  withMaxErrors(anyHealthy);

function withMaxErrors(strategy: ReplicationStrategy): ReplicationStrategy & MaxErrorsStrategy {
  return Object.assign(strategy, {
    maxErrors: ({ replicationFactor, ...found }: Candidates) => {
      const required = strategy.required(
        Math.max(replicationFactor, found.healthy + found.unhealthy.length),
      );
      if (found.healthy < required) throw new TooFewHealthyInstancesError({ ...found, required });
      return found.healthy - required;
    },
  });
}

function strategyOf(given: ReplicationStrategy | MaxErrorsStrategy): ReplicationStrategy {
  if (!('maxErrors' in given)) return given;
  // A copy of a built-in strategy has both methods. The one that was replaced counts.
  const builtIn = [quorumStrategy, ignoreUnhealthyStrategy].find(
    ({ maxErrors }) => maxErrors === given.maxErrors,
  );
  if (builtIn !== undefined) return { ...builtIn, ...given };
  return {
    canExpand: given.canExpand,
    required: (_, found) =>
      found === undefined ? Number.POSITIVE_INFINITY : found.healthy - given.maxErrors(found),
  };
}

/**
 * Opens a ring that follows its key. Resolves with the first value; a key without a value is an empty ring.
 * @throws {RingOptionsError} for an invalid option value
 */
export function createRing(
  options: Omit<RingOptions, 'strategy' | 'metrics'> & {
    readonly metrics?: Registerer | PromRegistry | undefined;
    readonly strategy?: ReplicationStrategy | MaxErrorsStrategy;
  },
): Promise<Ring> {
  const metrics = options.metrics && asRegisterer(options.metrics);
  return createCurrent({ ...options, metrics, strategy: strategyOf(options.strategy ?? majority) });
}

/** @deprecated Use `JoinRingOptions`: `instance` replaces `identity`, and the runtime comes from `kv`. */
export interface RingMembershipOptions
  extends Omit<CommonLifecyclerOptions, 'name' | 'client'>,
    Pick<JoinRingOptions, 'config' | 'joinForeign'> {
  readonly kv: Pick<RingStore, 'client' | 'memberlist'>;
  readonly name?: string;
}

/** @deprecated Use `JoinedRing`. */
export interface RingMembership extends AsyncDisposable {
  readonly ring: Ring;
  readonly lifecycler: Lifecycler;
  close(): Promise<void>;
}

/**
 * Joins with a classic lifecycler and dskit's defaults, and resolves when the instance is ACTIVE.
 * @deprecated Pass `name` and `instance` instead of `identity` and `runtime`, then await `ready()`.
 */
export function joinRing(options: RingMembershipOptions): Promise<RingMembership>;
/**
 * Follows a ring and, as a member, registers in it. Resolves when the instance is in the ring; it may still be taking
 * its tokens, see {@link JoinedRing.ready}. Nothing keeps running when it rejects.
 * @throws {RingOptionsError} for invalid settings @throws {ForeignRingError} see `joinForeign`
 * @throws {JoinRingError} when the instance could not be registered
 */
export function joinRing(options: JoinRingOptions): Promise<JoinedRing>;
export function joinRing(
  options: RingMembershipOptions | JoinRingOptions,
): Promise<RingMembership | JoinedRing> {
  return hasIdentity(options) ? joinWithIdentity(options) : joinCurrent(options);
}

function hasIdentity(options: object): options is RingMembershipOptions {
  return 'identity' in options && 'runtime' in options;
}

async function joinWithIdentity(options: RingMembershipOptions): Promise<RingMembership> {
  const { kv, key, name = key, runtime, metrics, identity, signal, joinForeign = false } = options;
  warnUnknownOptions(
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
  const leave = async (): Promise<void> => await lifecycler?.close();
  const close = (): Promise<void> => leave().finally(() => ring.close());
  try {
    const guard = joinForeign
      ? undefined
      : new ForeignRingGuard(ring, identity, runtime, kv.memberlist);
    const refusal = await guard?.refusal();
    if (refusal !== undefined) throw refusal;
    const { tokenGenerator, tokensStore, flush } = options;
    lifecycler = await createLifecycler({
      ...common,
      identity,
      tokenGenerator,
      tokensStore,
      flush,
      flushTimeoutMs: options.flushTimeoutMs,
    });
    void guard?.watch(leave);
    await lifecycler.waitActive(waiting);
    return { ring, lifecycler, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** @deprecated Use `compareRings(a, b).difference` of `@ml/ring/model`. */
export function compareRings(a: RingDesc, b: RingDesc): RingDifference {
  return compare(a, b).difference;
}

/** @deprecated Read `ring.changes()` until the instance has the state. */
export async function waitInstanceState(
  ring: ReadRing,
  wanted: { readonly id: string; readonly state: InstanceState },
  options: Pick<StabilityOptions, 'runtime' | 'signal'>,
): Promise<void> {
  const { runtime, signal } = options;
  warnUnknownOptions('waitInstanceState', options, { runtime, signal }, runtime.log);
  while (ring.instance(wanted.id)?.state !== wanted.state) await sleep(runtime, 100, { signal });
}

/** @deprecated See {@link waitRingStability}. */
export type StabilityOf = 'ring' | 'tokens' | 'tokens-and-zones';

/** @deprecated See {@link waitRingStability}. */
export interface StabilityOptions {
  readonly runtime: Runtime;
  readonly operation: Operation;
  readonly minMs: number;
  readonly maxMs: number;
  readonly of?: StabilityOf;
  readonly signal?: AbortSignal;
}

/**
 * Resolves when the healthy instances have not changed for `minMs`. @throws {TimeoutError} after `maxMs`
 * @deprecated Watch `topologyVersion` in `ring.changes()`.
 */
export async function waitRingStability(ring: ReadRing, options: StabilityOptions): Promise<void> {
  const { runtime, operation, minMs, maxMs, of = 'ring', signal } = options;
  const { clock, log } = runtime;
  warnUnknownOptions(
    'waitRingStability',
    options,
    { runtime, operation, minMs, maxMs, of, signal },
    log,
  );
  const ignored = {
    heartbeatUnixS: 0,
    versions: new Map<bigint, bigint>(),
    ...(of !== 'ring' && { state: 'ACTIVE' as const }),
    ...(of === 'tokens-and-zones' && { addr: '' }),
  };
  const look = (): RingDesc => {
    const healthy = ring.instances.length === 0 ? [] : ring.getAllHealthy(operation).instances;
    return RingDesc.of(healthy.map((instance) => instance.with(ignored)));
  };
  const startMs = clock.now();
  for (let sinceMs = startMs; clock.now() - sinceMs < minMs; ) {
    if (clock.now() - startMs >= maxMs) throw new TimeoutError('waiting for a stable ring', maxMs);
    const before = look();
    await sleep(runtime, 1000, { signal });
    if (compareRings(before, look()) !== 'equal') sinceMs = clock.now();
  }
}

/** Go's `math/rand`. @deprecated Use `ring.shuffleShard()` for shards, and `seededRandom` of `@ml/runtime` otherwise. */
export class GoRand extends Generator {
  static of(seed: bigint): GoRand {
    return new GoRand(seed);
  }

  static ofHalves(high: number, low: number): GoRand {
    return new GoRand((BigInt(high) << 32n) + BigInt(low));
  }

  uint64(): bigint {
    this.uint32();
    return this.lastWord;
  }

  intn(bound: number): number {
    assert(Number.isInteger(bound) && bound > 0 && bound < 2 ** 31, `bound ${bound} of intn`);
    for (;;) {
      const value = this.uint32() >>> 1;
      if (value < 2 ** 31 - (2 ** 31 % bound)) return value % bound;
    }
  }
}

/** @deprecated Use `ring.shuffleShard()`. */
export function shuffleShardRand(identifier: string, zone: string): GoRand {
  return new GoRand(shuffleShardSeed(identifier, zone));
}

/** Decodes the generator's table ahead of the first shard. @deprecated No longer needed: remove the call. */
export function warmUpGoRand(): void {
  GoRand.of(1n);
}

/** Decodes and indexes a small ring, so that this code is compiled. @deprecated No longer needed: remove the call. */
export async function warmUpRing({ clock }: Runtime): Promise<void> {
  const desc = RingDesc.of([InstanceDesc.of({ id: 'warm-up', tokens: Tokens.of([1, 2]) })]);
  RingView.of(
    ringCodec.decode(ringCodec.encode(desc)),
    RING_DEFAULTS,
    clock.unixMs(),
  ).replicaIndex.find(0);
}
