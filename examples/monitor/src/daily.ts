import { setTimeout } from 'node:timers/promises';
import type { MemberlistKv } from '@ml/kv';
import type { JoinedRing } from '@ml/ring';

const DAY_MS = 86_400_000;

/**
 * Calls `job` in one process after each midnight (UTC), with the number of the day. A day on which no process ran is made up
 * for. In a partition or after a crash, the job can run twice for one day.
 */
export function runDaily(
  kv: MemberlistKv,
  ring: JoinedRing,
  job: (day: number) => Promise<void>,
): void {
  const lastDays = kv.values<number>({ prefix: 'last-day/' });
  ring.runPerKey(
    ['daily'],
    async (_key, { signal, checkpoint, commit }) => {
      let day = checkpoint ?? Math.floor(Date.now() / DAY_MS);
      for (;;) {
        await commit(day);
        day += 1;
        await setTimeout(Math.max(0, day * DAY_MS - Date.now()), undefined, { signal });
        await job(day);
      }
    },
    { checkpoints: lastDays, handover: { name: 'daily' } },
  );
}
