/** Lifecyclers for programs that need more than `joinRing` offers, and what they are made of. */
export {
  type AutoForget,
  type AutoForgetEvent,
  type AutoForgetOptions,
  createAutoForget,
  type RecordedAutoForget,
} from './auto-forget.ts';
export { type BasicLifecyclerOptions, createBasicLifecycler } from './basic.ts';
export {
  type ClassicLifecycler,
  type ClassicLifecyclerOptions,
  createClassicLifecycler,
} from './classic.ts';
export {
  CannotJoinError,
  LifecyclerClosedError,
  NotReadyError,
  type NotReadyReason,
  StateTransitionError,
  TokensStoreError,
} from './errors.ts';
export { forgetInstance } from './forget.ts';
export {
  type SpreadMinimizingOptions,
  spreadMinimizingTokenGenerator,
} from './spread-minimizing.ts';
export { randomTokenGenerator, type TakenTokens, type TokenGenerator } from './token-generator.ts';
export { memoryTokensStore, type TokensStore } from './tokens-store.ts';
export type {
  BasicLifecyclerConfig,
  CommonLifecyclerOptions,
  InstanceIdentity,
  InstanceOptions,
  Lifecycler,
  LifecyclerConfig,
  ShutdownChoices,
} from './types.ts';
