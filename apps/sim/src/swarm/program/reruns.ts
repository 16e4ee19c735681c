// Reruns with one thing changed at a time. They tell more about a failed request than any guess.
import { seconds } from '../../format.ts';
import type { ProgramCheck } from '../../report/program-html.ts';
import type { SimulateOptions } from '../../world/program/options.ts';
import type { RequestProblem, TrafficRecord } from '../../world/program/record.ts';
import { release } from '../../world/program/simulation.ts';
import { OWN_LIMIT, trafficFailure } from '../../world/program/traffic/failure-text.ts';
import { type CheckedRun, type RunPlan, runAndCheck, SERVES_TEXT } from './checks.ts';

/** What every run of one command line has in common. */
export interface Setup {
  readonly options: SimulateOptions;
  readonly plan: RunPlan;
}

/** A rerun lasts this much longer than it took the failure to appear, because a race needs luck. */
const MARGIN_MS = 120_000;

const STATE =
  'State in the memory or on the disk of one replica, which the others lack. Keep it in a database or a shared map.';
const RACE =
  'A race between concurrent requests, such as a read, a change and a write that are not atomic.';

/** Adds to a run's failed requests what happens without faults, on one replica, and without concurrency. */
export async function withReruns(run: CheckedRun, setup: Setup): Promise<CheckedRun> {
  const { traffic, seed } = run.sim.record();
  const first = traffic?.problems.find(({ excused }) => !excused);
  const failed = run.checks.find(({ text, held }) => text === SERVES_TEXT && !held);
  if (traffic === undefined || first === undefined || failed === undefined) return run;
  // One request at a time would avoid the limit, which would then look like a race.
  if (first.cause === OWN_LIMIT) return run;
  const { options, plan } = { ...setup, options: { ...setup.options, seed } };
  const fails = async (changed: Setup): Promise<boolean> => {
    const again = await calmTraffic(changed, first.atMs + MARGIN_MS);
    return again?.problems.some((problem) => requestOf(problem) === requestOf(first)) ?? false;
  };
  const outcomes = new Map([['with no fault and no deploy', await fails({ options, plan })]]);
  let cause: string | undefined;
  if ([...outcomes.values()].every(Boolean)) {
    const isAlone = options.replicas === 1;
    const failsAlone = isAlone || (await fails({ options: { ...options, replicas: 1 }, plan }));
    const inOrder = { ...plan, traffic: { ...plan.traffic, concurrent: false } };
    const failsInOrder = await fails({ options, plan: inOrder });
    if (!isAlone) outcomes.set('the same on one replica', failsAlone);
    outcomes.set('the same with one request at a time', failsInOrder);
    if (!failsInOrder) cause = RACE;
    else if (!failsAlone) cause = STATE;
    else if (first.cause.includes(' has not recovered ')) cause = 'A bug that needs no fault.';
  }
  const detail = [
    trafficFailure(traffic, cause === undefined),
    `Reruns of ${requestOf(first)} and the other requests:`,
    ...[...outcomes].map(([how, hasFailed]) => `  ${hasFailed ? 'fails too' : 'succeeds '} ${how}`),
    ...(cause === undefined ? [] : [`Possible cause: ${cause}`]),
  ].join('\n');
  return {
    ...run,
    checks: run.checks.map((each) => (each === failed ? { ...each, detail } : each)),
  };
}

/** A fault may have excused what would have failed anyway. This sends the same requests until `untilMs`, with no fault. */
export async function controlCheck(setup: Setup, untilMs: number): Promise<ProgramCheck> {
  const traffic = await calmTraffic(setup, untilMs);
  const detail = traffic && trafficFailure(traffic);
  return {
    text: `every request succeeds in a rerun of ${seconds(Math.ceil(untilMs / 1000) * 1000)} with no fault`,
    held: detail === undefined,
    atMs: untilMs,
    ...(detail !== undefined && { detail }),
  };
}

/** When the last excused request of a run was sent that the program itself answered wrongly or late; 0 if none was. */
export function lastExcusedMs({ sim }: CheckedRun): number {
  const { traffic, endMs } = sim.record();
  if (traffic === undefined || !traffic.named) return 0;
  if (traffic.excused > traffic.problems.length) return endMs;
  const answered = traffic.problems.filter(({ text }) => !/ got E[A-Z]+$/.test(text));
  return answered.reduce((latest, { atMs, tookMs }) => Math.max(latest, atMs + tookMs), 0);
}

async function calmTraffic(
  { options, plan }: Setup,
  untilMs: number,
): Promise<TrafficRecord | undefined> {
  const { sim } = await runAndCheck(
    options,
    (calm) => calm.advance(Math.max(untilMs - calm.now, 1)),
    {
      ...plan,
      own: [],
      stopsAtFailure: true,
    },
  );
  release(sim);
  return sim.record().traffic;
}

/** Such as `GET /orders`. */
function requestOf({ text }: RequestProblem): string {
  return text.split(' ', 2).join(' ');
}
