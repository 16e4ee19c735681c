import type { JoinedRing, KeyTasks } from '@ml/ring';

declare const ring: JoinedRing;

// Options of type `any` may or may not have `handover`.
const tasks = ring.runPerKey(
  ['a'],
  (key, { signal }) => [key.length, signal.aborted],
  JSON.parse('{}'),
);
export const plain: KeyTasks = tasks;
export const waiting: unknown = tasks.list().filter(({ state }) => state === 'waiting');

// @ts-expect-error: typed options still give typed tasks
ring.runPerKey(['a'], () => {}, { handover: {} }).list()[0]?.unknown;
