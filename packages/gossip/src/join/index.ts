// Resolving seeds, joining and rejoining. For the other `@ml` packages: programs use `joinMemberlist`, `joinKv` or `joinCluster`.
export { hostOf, isLoopbackHost } from './address.ts';
export { isAlone } from './alone.ts';
export { ClusterJoinError, FastJoinError } from './errors.ts';
export type { JoinFailure } from './joiner.ts';
export type { SeedExchanges } from './joining.ts';
export { catchUp, rejoin } from './push-pull.ts';
export { REJOIN_INTERVAL_MS } from './rejoiner.ts';
export { JoinSchedule } from './schedule.ts';
export { Seeds, type SeedView, seedLookups } from './seeds.ts';
export { type JoinState, SEARCH_LIMIT_MS } from './state.ts';
