import { errorMessage, MlError } from '@ml/runtime';
import { ProgramError } from '../../errors.ts';
import { seconds } from '../../format.ts';
import type { ProgramCheck } from '../../report/program-html.ts';
import { shutdownErrors } from '../../report/program-warnings.ts';
import type { SimulateOptions } from '../../world/program/options.ts';
import type { ProgramRecord } from '../../world/program/record.ts';
import { refusalText, undecidedTexts } from '../../world/program/refusal-text.ts';
import { prepareSimulation } from '../../world/program/simulate.ts';
import type { Simulation } from '../../world/program/simulation.ts';
import { excusesText, trafficFailure } from '../../world/program/traffic/failure-text.ts';
import type { TrafficOptions } from '../../world/program/traffic/options.ts';
import { RING_RULES } from './guarantees/ring-rules.ts';
import { ORDER_RULE, TASK_RULES, TASK_WARNINGS } from './guarantees/task-rules.ts';
import { GuaranteeWatch, type Rule } from './guarantees/watch.ts';

/** A check at the end of a run. It throws, or returns false, if something is wrong. */
export interface FinalCheck {
  readonly text: string;
  run(sim: Simulation): unknown;
  /** When it first went wrong, for the report. Default: at the end. */
  failedAtMs?(record: ProgramRecord): number | undefined;
}

/** What a run sends and checks, besides the invariants of every program. */
export interface RunPlan {
  /** Undefined for no traffic. */
  readonly traffic: TrafficOptions | undefined;
  readonly allowsRefusals: boolean;
  /** Whether a key of `runPerKey()` may have no task, or two, for any time. */
  readonly skipsTaskChecks?: boolean;
  /** Whether what the simulation cannot tell fails the run. */
  readonly isStrict?: boolean;
  /** Called twice in each virtual second. */
  readonly onProgress?: (sim: Simulation) => void;
  readonly own: readonly FinalCheck[];
  /** Whether the run ends soon after a request has failed, which makes a search much faster. */
  readonly stopsAtFailure?: boolean;
}

/** A program's run through a fault schedule. */
export interface CheckedRun {
  readonly sim: Simulation;
  readonly checks: readonly ProgramCheck[];
  /** What the run did not check, and what is suspicious but fails no check. */
  readonly warnings: readonly string[];
}

/** How long a program can take to open its HTTP port. */
const LISTEN_MS = 30_000;
const PROGRESS_MS = 500;
/** How long a run goes on after a request has failed, to see whether the replica serves it later. */
const AFTER_FAILURE_MS = 5000;
const TASK_ADVICE =
  'A task must end when its signal aborts, and all replicas need the same balance and handover options. If a task needs longer to drain, raise handover.timeoutMs. To accept this, add --no-task-checks.';

/** The name of the check of named requests. */
export const SERVES_TEXT = 'every request succeeds in time, unless a fault excuses it';

/**
 * Starts a program, sends it traffic during `schedule`, and checks the invariants of every program, then the plan's own.
 * @throws {SimUsageError} for a wrong option, or a program that does not compile
 */
export async function runAndCheck(
  options: SimulateOptions,
  schedule: (sim: Simulation) => Promise<void>,
  plan: RunPlan,
): Promise<CheckedRun> {
  const { sim, started } = await prepareSimulation(options);
  sim.every(PROGRESS_MS, () => plan.onProgress?.(sim));
  const taskRules = plan.skipsTaskChecks ? [] : TASK_RULES;
  const rings = new GuaranteeWatch(sim, [
    ...RING_RULES,
    ...taskRules,
    ORDER_RULE,
    ...TASK_WARNINGS,
  ]);
  let isComplete = true;
  const runs = await check(sim, {
    text: options.allowCrashes ? 'the program starts' : 'no replica crashes or exits by itself',
    async run() {
      await started;
      isComplete = await withTraffic(sim, plan, () => schedule(sim));
    },
  });
  const joins = sim.replicas.some(({ members }) => members !== undefined);
  const record = sim.record();
  const stops = record.lives.some(({ stoppingMs }) => stoppingMs !== undefined);
  const isNamed = plan.traffic?.requests !== undefined;
  const afterwards = [
    ...(stops ? [SHUTS_DOWN, EXITS_CLEANLY] : []),
    ...(joins ? [CONVERGES] : []),
    ...(rings.hasRings ? RING_RULES.map((rule) => ringCheck(rings, rule)) : []),
    ...(rings.hasTasks ? taskRules.map((rule) => ringCheck(rings, rule, TASK_ADVICE)) : []),
    ...(rings.hasHandover && !plan.skipsTaskChecks ? [ringCheck(rings, ORDER_RULE)] : []),
    ...(isNamed ? [SERVES] : []),
    ...plan.own,
  ];
  const checks = [runs];
  for (const each of [
    ...(plan.allowsRefusals ? [] : [NOTHING_REFUSED]),
    ...(plan.isStrict ? [ALL_DECIDED] : []),
    ...(runs.held ? (isComplete ? afterwards : [SERVES]) : []),
  ]) {
    checks.push(await check(sim, each));
  }
  const allowed = record.refusals?.filter(({ severity, undecided }) =>
    undecided ? !plan.isStrict : plan.allowsRefusals || severity === 'warning',
  );
  const warnings = [
    ...(allowed ?? []).map(refusalText),
    ...taskWarnings(rings),
    ...unchecked(sim, plan, runs.held && isComplete),
  ];
  return { sim, checks, warnings };
}

/** Returns false if it has stopped the run at a failed request. */
async function withTraffic(
  sim: Simulation,
  plan: RunPlan,
  work: () => Promise<void>,
): Promise<boolean> {
  const { traffic: options, stopsAtFailure = false } = plan;
  const endMs = sim.now + LISTEN_MS;
  if (options !== undefined && !sim.servesHttp)
    await sim.until(() => sim.servesHttp || sim.now >= endMs);
  const traffic = options && sim.servesHttp ? await sim.traffic(options) : undefined;
  const stop = new ProgramError('a request has failed');
  let hadFailed = false;
  const watch = sim.every(AFTER_FAILURE_MS, () => {
    if (hadFailed && stopsAtFailure) throw stop;
    hadFailed = sim.hasFailedRequests;
  });
  try {
    await work();
    await watch.stop();
  } catch (error) {
    if (error === stop) return false;
    throw error;
  }
  await traffic?.stop().catch(async (error: unknown) => {
    // Failed requests are a check of their own. After a crash, time cannot advance.
    if (!MlError.is(error, 'ML_SIM_PROGRAM')) throw error;
    await sim.advance(0);
  });
  return true;
}

function unchecked(sim: Simulation, plan: RunPlan, isComplete: boolean): readonly string[] {
  if (!isComplete) return ['The run ended early, so nothing else was checked.'];
  const { traffic, faults } = sim.record();
  const lines: string[] = [];
  if (plan.traffic === undefined) lines.push('No request was sent, because of --no-traffic.');
  else if (traffic === undefined)
    lines.push('No request was sent: the program has no HTTP server.');
  else if (!traffic.named) {
    const failure = trafficFailure(traffic);
    if (failure !== undefined) lines.push(`GET / was sent to try the program: ${failure}`);
    lines.push("Nothing checked that requests succeed: name one, as in --request 'GET /orders'.");
  } else lines.push(...[excusesText(traffic) ?? []].flat());
  if (plan.skipsTaskChecks) lines.push('No task was checked, because of --no-task-checks.');
  if (sim.fakes.length > 0 && faults.every(({ dependency }) => dependency === undefined)) {
    lines.push(`No fault hit ${sim.fakes.join(' or ')}: add --seeds to try that.`);
  }
  if (plan.own.length === 0)
    lines.push("Nothing checked the program's own results: add --check FILE.");
  return lines;
}

const NOTHING_REFUSED: FinalCheck = {
  text: 'the simulation refuses no call',
  failedAtMs: ({ refusals }) => refusals?.find(({ severity }) => severity === 'error')?.atMs,
  run(sim) {
    const refused = sim.record().refusals?.filter(({ severity }) => severity === 'error') ?? [];
    if (refused.length === 0) return;
    const way = 'If the program does not need these calls, add --allow-refusals.';
    throw new Error([...refused.map(refusalText), way].join('\n'));
  },
};

const ALL_DECIDED: FinalCheck = {
  text: 'the simulation can tell every outcome',
  failedAtMs: ({ refusals }) => refusals?.find(({ undecided }) => undecided)?.atMs,
  run(sim) {
    const texts = undecidedTexts(sim.record());
    if (texts.length > 0) throw new Error(texts.join('\n'));
  },
};

const SHUTS_DOWN: FinalCheck = {
  text: 'every replica exits within its grace period',
  run(sim) {
    const { lives, faults, traffic } = sim.record();
    for (const { replica, stoppingMs, endMs = 0, end } of lives) {
      if (stoppingMs === undefined || end !== 'SIGKILL') continue;
      const wasHit = faults.some(
        (fault) =>
          (fault.replicas.includes(replica) ||
            (fault.replicas.length === 0 && fault.dependency !== undefined)) &&
          fault.startMs < endMs &&
          (fault.endMs ?? endMs) > stoppingMs,
      );
      if (wasHit) continue;
      const advice = traffic?.heldOpen.includes(replica)
        ? 'server.close() waits for a keep-alive connection that is still in use; answer with "Connection: close" while draining'
        : 'close its servers, keep-alive connections, timers and cluster, or call process.exit()';
      throw new Error(
        `${replica} got SIGTERM at ${seconds(stoppingMs)} and still ran ${seconds(endMs - stoppingMs)} later: ${advice}`,
      );
    }
  },
};

const EXITS_CLEANLY: FinalCheck = {
  text: 'no shutdown ends with an error',
  run(sim) {
    const text = shutdownErrors(sim.record());
    if (text !== undefined) throw new Error(text);
  },
};

const SERVES: FinalCheck = {
  text: SERVES_TEXT,
  failedAtMs: ({ traffic }) => traffic?.problems.find(({ excused }) => !excused)?.atMs,
  run(sim) {
    const { traffic } = sim.record();
    const failure = traffic ? trafficFailure(traffic) : 'no replica listens for HTTP';
    if (failure !== undefined) throw new Error(failure);
  },
};

const CONVERGES: FinalCheck = {
  text: 'all replicas see exactly each other at the end',
  run({ replicas }) {
    const ids = replicas.map(({ memberId }) => memberId);
    for (const { name, members = [] } of replicas) {
      const seen = ids.filter((id) => id !== undefined && members.includes(id)).length;
      if (seen === ids.length && members.length === seen) continue;
      throw new Error(
        `${name} sees ${seen} of ${ids.length} replicas, and ${members.length - seen} other members: does the option join name the others?`,
      );
    }
  },
};

function taskWarnings({ violations }: GuaranteeWatch): readonly string[] {
  return [...violations]
    .filter(([rule]) => TASK_WARNINGS.includes(rule))
    .map(([rule, { text }]) => `${rule.text}: ${text}.`);
}

function ringCheck({ violations }: GuaranteeWatch, rule: Rule, ...advice: string[]): FinalCheck {
  return {
    text: rule.text,
    failedAtMs: () => violations.get(rule)?.sinceMs,
    run() {
      const violation = violations.get(rule);
      if (violation !== undefined) throw new Error([violation.text, ...advice].join('\n'));
    },
  };
}

async function check(
  sim: Simulation,
  { text, run, failedAtMs }: FinalCheck,
): Promise<ProgramCheck> {
  try {
    return { text, held: (await run(sim)) !== false, atMs: sim.now };
  } catch (error) {
    if (MlError.is(error, 'ML_SIM_USAGE')) throw error;
    const atMs = failedAtMs?.(sim.record()) ?? sim.now;
    return { text, held: false, atMs, detail: errorMessage(error) };
  }
}
