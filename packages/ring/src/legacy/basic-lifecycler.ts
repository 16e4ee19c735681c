import { checkOptions, type Logger, type Runtime } from '@ml/runtime';
import {
  type AutoForgetEvent,
  createAutoForget as createForget,
  type AutoForgetOptions as ForgetOptions,
} from '../lifecycle/auto-forget.ts';
import { BasicInstance } from '../lifecycle/basic.ts';
import { JoinRingError } from '../lifecycle/errors.ts';
import { fillTokens } from '../lifecycle/own-tokens.ts';
import type { TokenGenerator } from '../lifecycle/token-generator.ts';
import { memoryTokensStore, type TokensStore } from '../lifecycle/tokens-store.ts';
import type {
  CommonLifecyclerOptions,
  Lifecycler as Current,
  InstanceIdentity,
} from '../lifecycle/types.ts';
import type { RingDesc } from '../model/desc.ts';
import { InstanceDesc } from '../model/instance.ts';
import type { KnownInstanceState } from '../model/instance-state.ts';
import { Tokens } from '../model/tokens.ts';
import { KEY_OPTIONS } from '../options.ts';
import { type BasicLifecycler, withEntryFields } from './entry-fields.ts';

/** @deprecated Use the type of this name in `@ml/ring/lifecycle`. */
export interface BasicLifecyclerConfig {
  readonly numTokens: number;
  readonly heartbeatPeriodMs: number;
  readonly tokensObservePeriodMs: number;
  readonly keepInstanceInTheRingOnShutdown: boolean;
  readonly versions?: ReadonlyMap<bigint, bigint>;
}

/** @deprecated Use the type of this name in `@ml/ring/lifecycle`. */
export interface BasicLifecyclerOptions
  extends Omit<CommonLifecyclerOptions, 'tokensStore' | 'flush' | 'flushTimeoutMs'> {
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
  checkOptions(
    'createBasicLifecycler',
    options,
    { ...KEY_OPTIONS, identity, config, delegate, tokenGenerator },
    runtime.log,
  );
  checkOptions(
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
  checkOptions('tokensPersistencyDelegate', options, { store, loadState, log }, log);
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
  checkOptions('autoForgetDelegate', options, { forgetMs: true });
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
