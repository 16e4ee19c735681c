import type { KvClient } from '@ml/kv';
import {
  Deferred,
  type Logger,
  type Runtime,
  sleep,
  untilAborted,
  warnUnknownOptions,
} from '@ml/runtime';
import { compareUtf8 } from '@ml/wire';
import type { JoinedRing } from '../join-ring.ts';
import {
  type AutoForgetEvent,
  createAutoForget as createForget,
  type AutoForgetOptions as ForgetOptions,
} from '../lifecycle/auto-forget.ts';
import { BasicInstance } from '../lifecycle/basic.ts';
import {
  type ClassicLifecycler,
  type ClassicLifecyclerOptions,
  createClassicLifecycler,
} from '../lifecycle/classic.ts';
import { JoinRingError, LifecyclerClosedError } from '../lifecycle/errors.ts';
import { fillTokens } from '../lifecycle/own-tokens.ts';
import type { TokenGenerator } from '../lifecycle/token-generator.ts';
import { memoryTokensStore, type TokensStore } from '../lifecycle/tokens-store.ts';
import type {
  Lifecycler as Current,
  InstanceIdentity,
  InstanceOptions,
} from '../lifecycle/types.ts';
import { RingDesc } from '../model/desc.ts';
import { InstanceDesc, isHeartbeatFresh } from '../model/instance.ts';
import type { KnownInstanceState } from '../model/instance-state.ts';
import { Tokens } from '../model/tokens.ts';
import { KEY_OPTIONS } from '../options.ts';

const ENTRY_FIELDS = [
  'id',
  'tokens',
  'readOnly',
  'readOnlyUpdatedUnixS',
  'registeredUnixS',
] as const;

/** @deprecated Use `Lifecycler` of `@ml/ring/lifecycle`, which has these fields in `entry`. */
export interface BasicLifecycler
  extends Pick<InstanceDesc, (typeof ENTRY_FIELDS)[number]>,
    Pick<Current, 'changeState' | 'changeReadOnly' | 'close'>,
    AsyncDisposable {
  readonly state: KnownInstanceState;
}

/** @deprecated Use `ClassicLifecycler` of `@ml/ring/lifecycle`. */
export interface Lifecycler
  extends BasicLifecycler,
    Pick<ClassicLifecycler, 'shutdown' | 'checkReady' | 'claimTokensFor'> {
  /** Counts the instances as of the last write. */
  summary(): RingSummary;
  waitActive(options?: { readonly signal?: AbortSignal }): Promise<void>;
}

/** @deprecated Use `ring.counts()`, `ring.zones` and `ring.getAllHealthy()`. */
export interface RingSummary
  extends Readonly<Record<`${'instances' | 'healthy' | 'readOnly'}${'' | 'InZone'}`, number>> {
  readonly zones: readonly string[];
}

/** @deprecated Use `createClassicLifecycler` of `@ml/ring/lifecycle`. */
export async function createLifecycler(options: ClassicLifecyclerOptions): Promise<Lifecycler> {
  const { runtime, name } = options;
  const wasActive = new Deferred<boolean>();
  let seen = RingDesc.empty;
  let inner: ClassicLifecycler | undefined;
  const look = (): void => {
    if (inner?.entry.state === 'ACTIVE') wasActive.resolve(true);
  };
  const client = onWritten(options.client, (ring) => {
    seen = ring;
    // The lifecycler adopts its new entry only after the write has returned.
    if (inner !== undefined && inner.entry.state !== 'ACTIVE') runtime.timers.after(0, look);
  });
  inner = await createClassicLifecycler({ ...options, client });
  look();
  const close = inner.close.bind(inner);
  return Object.assign(withEntryFields(inner), {
    summary: () => summaryOf(seen, options),
    waitActive: async ({ signal }: { readonly signal?: AbortSignal } = {}) => {
      look();
      if (!(await untilAborted(wasActive.promise, signal, 'waiting for ACTIVE')))
        throw new LifecyclerClosedError(name);
    },
    close: () => {
      look();
      wasActive.resolve(false);
      return close();
    },
  });
}

/**
 * The lifecycler of a joined ring with the members of the first release, for the deprecated nodes of `@ml/server` and
 * `@ml/sim`. Call it once per ring. @deprecated Use `joined.lifecycler`.
 */
export function legacyLifecycler(
  { ring, lifecycler }: JoinedRing,
  runtime: Runtime,
): Lifecycler | BasicLifecycler | undefined {
  if (lifecycler === undefined) return undefined;
  const inner = withEntryFields(lifecycler);
  const close = inner.close.bind(inner);
  let isClosed = false;
  return Object.assign(inner, {
    summary: () =>
      summaryOf(ring.desc, { identity: inner.entry, runtime, config: ring.view.options }),
    waitActive: async (options: { readonly signal?: AbortSignal } = {}) => {
      while (inner.state === 'PENDING' || inner.state === 'JOINING') {
        if (isClosed) throw new LifecyclerClosedError(ring.name);
        await sleep(runtime, 100, options);
      }
    },
    close: () => {
      isClosed = true;
      return close();
    },
  });
}

/** A client that reports the ring after each of its successful writes. */
function onWritten(
  client: KvClient<RingDesc>,
  report: (ring: RingDesc) => void,
): KvClient<RingDesc> {
  const cas: KvClient<RingDesc>['cas'] = async (key, change, options) => {
    let last: ReturnType<typeof change>;
    let before: RingDesc | undefined;
    await client.cas(
      key,
      (ring) => {
        before = ring;
        last = change(ring);
        return last;
      },
      options,
    );
    report((await last) ?? before ?? RingDesc.empty);
  };
  return new Proxy(client, {
    get: (_, method) => (method === 'cas' ? cas : Reflect.get(client, method).bind(client)),
  });
}

function withEntryFields<T extends Current>(inner: T): T & BasicLifecycler {
  for (const field of ENTRY_FIELDS)
    Object.defineProperty(inner, field, { get: () => inner.entry[field] });
  const get = (): KnownInstanceState =>
    inner.entry.state === 'UNKNOWN' ? 'PENDING' : inner.entry.state;
  // The compiler does not follow defineProperty.
  return Object.defineProperty(inner, 'state', { get }) as T & BasicLifecycler;
}

function summaryOf(
  { instances }: RingDesc,
  {
    identity,
    runtime,
    config,
  }: Pick<InstanceOptions, 'identity' | 'runtime'> & {
    readonly config: { readonly heartbeatTimeoutMs: number };
  },
): RingSummary {
  const nowUnixMs = runtime.clock.unixMs();
  const healthy = instances.filter(
    (one) => one.state === 'ACTIVE' && isHeartbeatFresh(one, nowUnixMs, config.heartbeatTimeoutMs),
  );
  const readOnly = instances.filter((one) => one.readOnly);
  const inZone = (all: readonly InstanceDesc[]): number =>
    all.filter(({ zone }) => zone === identity.zone).length;
  return {
    instances: instances.length,
    healthy: healthy.length,
    readOnly: readOnly.length,
    instancesInZone: inZone(instances),
    healthyInZone: inZone(healthy),
    readOnlyInZone: inZone(readOnly),
    zones: [...new Set(instances.map(({ zone }) => zone))].sort(compareUtf8),
  };
}

/** @deprecated Use the type of this name in `@ml/ring/lifecycle`. */
export interface BasicLifecyclerConfig {
  readonly numTokens: number;
  readonly heartbeatPeriodMs: number;
  readonly tokensObservePeriodMs: number;
  readonly keepInstanceInTheRingOnShutdown: boolean;
  readonly versions?: ReadonlyMap<bigint, bigint>;
}

/** @deprecated Use the type of this name in `@ml/ring/lifecycle`. */
export interface BasicLifecyclerOptions extends Omit<InstanceOptions, 'tokensStore' | 'flush'> {
  readonly config: BasicLifecyclerConfig;
  readonly delegate: BasicLifecyclerDelegate;
}

/** @deprecated See {@link BasicLifecyclerDelegate}. */
export interface RegisterContext {
  readonly identity: InstanceIdentity;
  readonly ring: RingDesc;
  readonly existing: InstanceDesc | undefined;
  readonly generator: TokenGenerator;
  readonly nowUnixMs: number;
}

/** @deprecated See {@link BasicLifecyclerDelegate}. */
export type StoppingInstance = Pick<Current, 'changeState'>;

/** @deprecated Use the options `state`, `tokensStore`, `autoForget` and `flush` in `@ml/ring/lifecycle`. */
export interface BasicLifecyclerDelegate {
  prepare(): Promise<void>;
  onRegister(context: RegisterContext): {
    readonly state: KnownInstanceState;
    readonly tokens: Tokens;
  };
  onTokens(tokens: Tokens): Promise<void>;
  onHeartbeat(ring: RingDesc, nowUnixMs: number): RingDesc;
  onStopping(instance: StoppingInstance): Promise<void>;
}

/** @deprecated Use the function of this name in `@ml/ring/lifecycle`. */
export async function createBasicLifecycler(
  options: BasicLifecyclerOptions,
): Promise<BasicLifecycler> {
  const { name, identity, config, delegate, runtime, tokenGenerator } = options;
  const { versions, tokensObservePeriodMs, keepInstanceInTheRingOnShutdown } = config;
  warnUnknownOptions(
    'createBasicLifecycler',
    options,
    { ...KEY_OPTIONS, identity, config, delegate, tokenGenerator },
    runtime.log,
  );
  warnUnknownOptions(
    'createBasicLifecycler, config',
    config,
    {
      numTokens: true,
      heartbeatPeriodMs: true,
      versions,
      tokensObservePeriodMs,
      keepInstanceInTheRingOnShutdown,
    },
    runtime.log,
  );
  let isSettled = false;
  const store = async (tokens: Tokens): Promise<void> => {
    if (isSettled) await delegate.onTokens(tokens);
  };
  const inner = new BasicInstance(
    {
      ...options,
      identity: { ...identity, ...(versions && { versions }) },
      config: {
        ...config,
        observePeriodMs: tokensObservePeriodMs,
        unregisterOnShutdown: !keepInstanceInTheRingOnShutdown,
      },
      tokensStore: { ...memoryTokensStore(), store },
      autoForget: { forget: (ring, nowUnixMs) => delegate.onHeartbeat(ring, nowUnixMs) },
    },
    {
      register: (ring, generator, nowUnixMs) =>
        delegate.onRegister({
          identity,
          ring,
          existing: ring.get(identity.id),
          generator,
          nowUnixMs,
        }),
      announceLeaving: (changeState) =>
        logged(runtime.log, 'stopping the delegate failed', () =>
          delegate.onStopping({ changeState }),
        ),
    },
  );
  try {
    await delegate.prepare();
    await inner.start();
    isSettled = !inner.entry.tokens.isEmpty;
    await store(inner.entry.tokens);
  } catch (error) {
    if (isSettled) await inner.close();
    throw error instanceof JoinRingError ? error : new JoinRingError(name, { cause: error });
  }
  return withEntryFields(inner);
}

/** @deprecated Use the options `state` and `config.numTokens` in `@ml/ring/lifecycle`. */
export function instanceRegisterDelegate(
  state: KnownInstanceState,
  numTokens: number,
): BasicLifecyclerDelegate {
  return {
    prepare: async () => {},
    onRegister: (context) => ({
      state,
      tokens: fillTokens(context.existing?.tokens ?? Tokens.none, numTokens, context),
    }),
    onTokens: async () => {},
    onHeartbeat: (ring) => ring,
    onStopping: async () => {},
  };
}

/** @deprecated Use the option `tokensStore` in `@ml/ring/lifecycle`. */
export function tokensPersistencyDelegate(
  options: {
    readonly store: TokensStore;
    readonly loadState: KnownInstanceState;
    readonly log: Logger;
  },
  next: BasicLifecyclerDelegate,
): BasicLifecyclerDelegate {
  const { store, loadState, log } = options;
  warnUnknownOptions('tokensPersistencyDelegate', options, { store, loadState, log }, log);
  let tokens: Tokens | undefined;
  return {
    ...next,
    prepare: async () => {
      try {
        tokens = await store.load();
      } catch (err) {
        log.warn({ err }, 'stored tokens cannot be used, new ones will be taken');
      }
      await next.prepare();
    },
    onRegister: (context) => {
      if (tokens === undefined || context.existing?.tokens.isEmpty === false)
        return next.onRegister(context);
      const heartbeatUnixS = Math.floor(context.nowUnixMs / 1000);
      const stored = { ...context.identity, state: loadState, tokens, heartbeatUnixS };
      return next.onRegister({ ...context, existing: InstanceDesc.of(stored) });
    },
    onTokens: async (taken) => {
      await logged(log, 'storing the tokens failed', () => store.store(taken));
      await next.onTokens(taken);
    },
  };
}

/** @deprecated The lifecyclers of `@ml/ring/lifecycle` always announce LEAVING. */
export function leaveOnStoppingDelegate(
  log: Logger,
  next: BasicLifecyclerDelegate,
): BasicLifecyclerDelegate {
  return {
    ...next,
    onStopping: async (instance) => {
      await logged(log, 'the state LEAVING could not be written', () =>
        instance.changeState('LEAVING'),
      );
      await next.onStopping(instance);
    },
  };
}

/** @deprecated Use the option `autoForget` in `@ml/ring/lifecycle`. */
export function autoForgetDelegate(
  options: { readonly forgetMs: number },
  next: BasicLifecyclerDelegate,
): BasicLifecyclerDelegate {
  warnUnknownOptions('autoForgetDelegate', options, { forgetMs: true });
  return {
    ...next,
    onHeartbeat: (ring, nowUnixMs) => {
      const kept = ring.filter((one) => nowUnixMs - one.heartbeatUnixS * 1000 <= options.forgetMs);
      return next.onHeartbeat(kept, nowUnixMs);
    },
  };
}

/** @deprecated Use the type of this name in `@ml/ring/lifecycle`. */
export interface AutoForgetOptions extends Omit<ForgetOptions, 'runtime'> {
  readonly runtime: Pick<Runtime, 'log'> & Partial<Pick<Runtime, 'clock'>>;
}

/** @deprecated Use `RecordedAutoForget` of `@ml/ring/lifecycle`. */
export interface AutoForget {
  delegate(next: BasicLifecyclerDelegate): BasicLifecyclerDelegate;
  readonly events: readonly AutoForgetEvent[];
}

/** @deprecated Use the function of this name in `@ml/ring/lifecycle`. */
export function createAutoForget(options: AutoForgetOptions): AutoForget {
  let beatUnixMs = 0;
  const { log, clock = { now: () => beatUnixMs, unixMs: () => beatUnixMs } } = options.runtime;
  const inner = createForget({ ...options, runtime: { log, clock } });
  const delegate: AutoForget['delegate'] = (next) => ({
    ...next,
    onHeartbeat: (ring, nowUnixMs) => {
      beatUnixMs = nowUnixMs;
      return next.onHeartbeat(inner.forget(ring, nowUnixMs), nowUnixMs);
    },
  });
  return Object.assign(inner, { delegate });
}

async function logged(log: Logger, failure: string, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (err) {
    log.error({ err }, failure);
  }
}
