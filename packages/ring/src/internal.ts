/** For the other `@ml` packages of the same version. These exports can change in any release. */
export { RING_DEFAULTS, withJoinDefaults } from './join/defaults.ts';
export { warnOfContradictions } from './lifecycle/contradictions.ts';
export { MAX_HEARTBEAT_AHEAD_MS } from './lookup/freshness.ts';
export { adaptiveQuorumStrategy } from './lookup/replication-strategy.ts';
export { createRingCodec, DEFAULT_MAX_INSTANCES } from './model/codec.ts';
export {
  crashedUnixSOf,
  crashTombstone,
  FORGOTTEN_ADDR,
  unreplacedUnixSOf,
} from './model/dropped.ts';
export { horizonAt } from './model/horizon.ts';
export { createPartitionRingCodec } from './partition/codec.ts';
