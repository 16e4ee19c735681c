/** For the other `@ml` packages of the same version. It can change in any release. */

export { type MemoryMaps, memoryMapDatabase } from './databases/memory-map-database.ts';
export { observeCluster, type Survey } from './health/observer.ts';
export type { MemberReport } from './health/report.ts';
