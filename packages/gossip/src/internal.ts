/** For the other `@ml` packages of the same version. It can change in any release. */
export { memberLookups, seedFault } from './join/member-lookups.ts';
export { JoinSchedule } from './join/schedule.ts';
export { StoreSeeds } from './join/seeds.ts';
export type { SeedExchanges } from './joining.ts';
