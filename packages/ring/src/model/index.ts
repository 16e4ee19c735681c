/** The value that members of a ring share, for programs that read or write it themselves. */
export { compareRings, type RingChange, type RingDifference } from './compare.ts';
export { RingDesc } from './desc.ts';
export type { InstanceFields } from './instance.ts';
export { InstanceDesc, type InstanceInit, isHeartbeatFresh } from './instance.ts';
export type { InstanceState, KnownInstanceState } from './instance-state.ts';
export { nearestIds } from './nearest.ts';
export type { TokenIndex } from './token-index.ts';
export { TOKEN_SPACE, Tokens } from './tokens.ts';
