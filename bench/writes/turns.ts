/** The longest turn of the event loop with a full store of plain values: `node bench/writes/turns.ts`. Needs a build. */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { sized } from '../lib/quick.ts';
import { type Figure, writeFigures } from '../lib/report.ts';
import { folder, stop, worker } from './clusters.ts';

const LIMIT_BYTES = sized(5 * 1024 * 1024, 20_000);
/** What a value counts with beside its JSON: 48 bytes and its key. */
const VALUE_BYTES = 58;
const SETTLE_MS = sized(1500, 0);

const figures: Figure[] = [];
for (const bytes of [4, 200]) {
  const count = Math.floor(LIMIT_BYTES / (VALUE_BYTES + bytes));
  const [a, b] = [worker('member'), worker('member')];
  const longest = async (): Promise<number> =>
    Math.max(Number(await a.call('longestTurnMs')), Number(await b.call('longestTurnMs')));
  const measure = async (what: string, step: () => Promise<unknown>): Promise<void> => {
    await step();
    await setTimeout(SETTLE_MS);
    const value = await longest();
    figures.push({
      what: `${count} values of ${bytes} bytes: ${what}`,
      unit: 'ms',
      value,
      atMost: 100,
    });
  };
  const seed = await a.call('start', '127.0.0.1', join(folder, `a-${bytes}`));
  const start = async (): Promise<void> => {
    await b.call('start', '127.0.0.2', join(folder, `b-${bytes}`), seed);
  };
  for (const { call } of [a, b]) await call('startMeter');
  await measure('writing and saving them', () => a.call('fill', count, bytes));
  await measure('the first listing', () => a.call('list'));
  await measure('a join', start);
  if ((await b.call('list')) !== count) throw new TypeError('the newcomer lacks values');
  await measure('a repair', () => a.call('repair'));
  await measure('rewriting all', () => a.call('fill', count, bytes));
  await measure('a repair after that', () => a.call('repair'));
  await measure('a leave', () => b.call('stop'));
  await measure('a start from a file, and its join', start);
  stop([a.process, b.process]);
}
writeFigures(
  'writes-turns',
  {
    title: 'The event loop of a member with a full store',
    command: 'node bench/writes/turns.ts',
    notes: [
      'Two programs with values files and TLS, at the limit of plain values. A figure is the most CPU time that the main thread of either spent in one turn.',
    ],
  },
  figures,
);
process.exit();
