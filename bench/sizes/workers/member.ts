// member.js FEATURE [SEED]: a member that runs the steps that its parent names.
import { readFileSync } from 'node:fs';
import { joinCluster } from '@ml/cluster';
import { FEATURES } from './features.ts';

export interface Request {
  /** A step of the feature, `shutdown`, or `report`. */
  readonly step: string;
  readonly size: number;
}

export interface Answer {
  readonly address: string;
  readonly steps: readonly string[];
  /** The CPU time of the longest turn of the event loop since the last report. */
  readonly longestTurnMs: number;
}

const mainThreadMs = (): number =>
  Number.parseInt(readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'utf8'), 10) / 1e6;

let [last, longestTurnMs] = [mainThreadMs(), 0];
function endTurn(): void {
  const now = mainThreadMs();
  longestTurnMs = Math.max(longestTurnMs, now - last);
  last = now;
}

const [feature = '', ...join] = process.argv.slice(2);
setInterval(endTurn, 5);
const cluster = await joinCluster({ label: 'sizes', host: '127.0.0.1', port: 0, join });
const steps = FEATURES[feature]?.open(cluster) ?? {};
// Compiling the start is no cost of the feature.
[last, longestTurnMs] = [mainThreadMs(), 0];
await cluster.ready();

const answer = (): unknown =>
  process.send?.({ address: cluster.address, steps: Object.keys(steps), longestTurnMs });
process.on('disconnect', () => process.exit());
process.on('message', async ({ step, size }: Request) => {
  await (step === 'shutdown' ? cluster.shutdown() : steps[step]?.(size));
  endTurn();
  answer();
  if (step === 'report') longestTurnMs = 0;
});
answer();
