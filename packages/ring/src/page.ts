/** What pages and consoles show of a ring: its status, which keys work, who holds them and why, and how it was earlier. */
export { type FormerRing, RingHistory, type RingHistoryOptions } from './inspection/history.ts';
export { RingInspection } from './inspection/inspection.ts';
export type { KeyHealth } from './lookup/key-health.ts';
export type { KeyStep, KeyWalk, SkipReason } from './lookup/key-walk.ts';
export type { MovedRange } from './lookup/moved-ranges.ts';
export { type Placement, placementOf } from './lookup/placement.ts';
export {
  type InstanceStatus,
  instanceStatuses,
  type RingStatus,
  type RingStatusOptions,
  ringStatus,
  type ShardStatus,
} from './lookup/ring-page.ts';
export { journalChanges } from './reader/ring-journal.ts';
export { balance } from './tasks/balance.ts';
