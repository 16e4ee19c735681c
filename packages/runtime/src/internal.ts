/** For the other `@ml` packages of the same version. It can change in any release. */
export { unfakedTimers } from './unfaked-timers.ts';
