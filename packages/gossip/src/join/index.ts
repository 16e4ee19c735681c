// Resolving seeds, joining and rejoining. For the other `@ml` packages: programs use `joinMemberlist`, `joinKv` or `joinCluster`.

export type { JoinState } from '../joining.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  JoinSchedule,
} from '../legacy/join-schedule.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  hostOf,
  /** @deprecated Internal to the `@ml` packages. */
  isLoopbackHost,
} from './address.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  isAlone,
} from './alone.ts';
export { ClusterJoinError, FastJoinError } from './errors.ts';
export type { JoinFailure } from './joiner.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  catchUp,
  /** @deprecated Internal to the `@ml` packages. */
  rejoin,
} from './push-pull.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  REJOIN_INTERVAL_MS,
} from './rejoiner.ts';
export { Seeds, type SeedView, seedLookups } from './seeds.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  SEARCH_LIMIT_MS,
} from './state.ts';
