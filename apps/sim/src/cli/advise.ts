import { FILE_VERSIONS } from '../file-version.ts';
import { ms, seconds } from '../format.ts';
import { adviceText, type Evidence } from '../studies/advise/advice-text.ts';
import {
  choose,
  failures,
  type Limits,
  oldestAllowedMs,
  recommendedOf,
} from '../studies/advise/choose.ts';
import { areDefault, flagsOf } from '../studies/advise/knobs.ts';
import type { SeriesResult } from '../studies/advise/measure-settings.ts';
import { modelMeasure } from '../studies/advise/model-settings.ts';
import { type Plan, planFor } from '../studies/advise/plan.ts';
import { search } from '../studies/advise/search.ts';
import { changedFlags, trySingleFlags } from '../studies/advise/single-flag.ts';
import { formsOf, type Target } from '../studies/advise/target.ts';
import { type AdviseArguments, adviseArguments, adviseFlags } from './advise-arguments.ts';
import type { Command } from './command.ts';
import { Flags } from './flags.ts';
import { knownCluster } from './node-advise-sources.ts';
import { commit } from './node-commit.ts';
import { workersOf } from './node-workers.ts';
import { writeOutput } from './output.ts';

/** In smaller clusters, all runs take less time than threads need to start and to compile the model. */
const LEAST_PARALLEL_NODES = 20;

/** `ml-sim advise`: recommends values of the four gossip knobs for a cluster. */
export const adviseCommand: Command = {
  name: 'advise',
  args: '',
  summary: 'Recommend gossip settings for a cluster like yours',
  details: [
    "Runs a model of heartbeat gossip, starting from the current values of -memberlist.gossip-interval, gossip-nodes, pullpush-interval and retransmit-factor. It judges by Pyroscope's criterion: the oldest heartbeat stays below one period plus 15 s. Flags win over --observer and --product-config.",
    'Exit codes: 0 there is a recommendation, 1 no setting meets the limits or it was interrupted, 2 invalid command line.',
  ],
  flags: adviseFlags,
  run: async (argv, context) => {
    const flags = new Flags('advise', argv, adviseFlags);
    const known = await knownCluster(flags, context);
    const given = adviseArguments(flags, known);
    const { conditions, current } = given;
    const workers = workersOf(flags, conditions.nodes < LEAST_PARALLEL_NODES ? 1 : undefined);
    const plan = planFor(conditions, current, given.seeds);
    const revision = commit(context.env);
    if (context.showsProgress) context.stderr(`trying ${plan.settings.length} settings…\n`);
    const limits: Limits = {
      bytesS: given.maxBytesPerSecond,
      heartbeatPeriodMs: conditions.heartbeatPeriodMs,
      current,
    };
    await using measure = modelMeasure(conditions, plan, context.signal, workers);
    const found = await search(plan, limits, measure);
    const advice = choose(found.rows, limits);
    const single =
      advice?.type === 'keep' ? undefined : await trySingleFlags(plan, limits, measure);
    const target = { grafana: conditions.grafana, product: known?.product, flags: known?.flags };
    const evidence = { single, measured: known?.measured, target };
    const result = {
      ...found,
      complete: found.complete && (advice?.type === 'keep' || single !== undefined),
    };
    if (given.json !== undefined) {
      writeOutput('json', given.json, jsonText({ given, result, limits, revision, ...evidence }));
    }
    if (!result.complete) context.stdout(partialText(result, plan));
    context.stdout(adviceText(result.rows, limits, evidence) + basisText(given, plan, revision));
    return result.complete && advice !== undefined && advice.type !== 'none' ? 0 : 1;
  },
};

/** The largest cluster at which a test compares the model with the full simulator. */
const VALIDATED_NODES = 20;
const ML_SERVER_CAVEAT =
  'note: for ml-server only the heartbeat age matches the full simulator; p50 and p99 can be too low';

/** What the advice rests on. */
function basisText(
  { conditions, maxBytesPerSecond, current, notes }: AdviseArguments,
  plan: Plan,
  revision: string,
): string {
  const { nodes, zones, rttMs, zoneRttMs, loss, heartbeatPeriodMs, tokens, grafana } = conditions;
  const between = zones > 1 ? ` in ${zones} zones, ${ms(zoneRttMs)} between them` : '';
  const budget =
    maxBytesPerSecond === undefined ? 'none' : `${maxBytesPerSecond / 1000} kB/s per node`;
  const finalists =
    plan.finalSeeds > plan.seeds
      ? `, then ${plan.finalSeeds} seeds for the current and the advised ones`
      : '';
  const lines = [
    '',
    `commit ${revision}`,
    `cluster: ${nodes} nodes of ${grafana ? 'a Grafana product' : 'ml-server'}${between}, round trip ${ms(rttMs)}, loss ${Number((loss * 100).toFixed(4))} %, a heartbeat every ${seconds(heartbeatPeriodMs)}, ${tokens} tokens`,
    `current: ${flagsOf(current).join(' ')}`,
    `budget: ${budget}`,
    `runs: ${plan.settings.length} settings, ${plan.seeds} seed${plan.seeds === 1 ? '' : 's'} each${finalists}, ${seconds(plan.durationMs)} of gossip in each`,
    `model: these figures come from a model of a healthy cluster with enough CPU. Tests compare it with the full simulator up to ${VALIDATED_NODES} members${nodes > VALIDATED_NODES ? `; at ${nodes} it extrapolates` : ''}`,
    'accuracy: a missed heartbeat doubles the age, and the model can predict one where dskit misses none',
    ...(grafana ? [] : [ML_SERVER_CAVEAT]),
    ...notes.map((note) => `note: ${note}`),
  ];
  return `${lines.join('\n')}\n`;
}

function partialText({ rows }: SeriesResult, plan: Plan): string {
  if (rows.length === plan.settings.length)
    return 'PARTIAL: interrupted before the best settings were confirmed\n';
  return `PARTIAL: interrupted after ${rows.length} of ${plan.settings.length} settings\n`;
}

function jsonText(
  found: Evidence & {
    readonly given: AdviseArguments;
    readonly result: SeriesResult;
    readonly limits: Limits;
    readonly revision: string;
    readonly target: Target;
  },
): string {
  const { given, result, limits, revision, single, measured, target } = found;
  const rows = new Map(
    [...result.rows, ...(single?.tried ?? [])].map((row) => [row.settings.join(), row]),
  );
  const cheapest = single?.cheapest?.settings;
  const advice = choose(result.rows, limits);
  const recommended = advice === undefined ? undefined : recommendedOf(advice);
  const text = JSON.stringify(
    {
      version: FILE_VERSIONS.report,
      commit: revision,
      complete: result.complete,
      model: { validatedNodes: VALIDATED_NODES },
      conditions: given.conditions,
      current: given.current,
      budgetBytesS: given.maxBytesPerSecond,
      measured: measured && {
        ...measured,
        meetsCriterion: measured.peakMs < oldestAllowedMs(limits),
      },
      rows: [...rows.values()].map((row) => ({
        ...row,
        defaults: areDefault(row.settings),
        fails: failures(row, limits),
      })),
      singleFlag: cheapest && changedFlags(cheapest, limits.current)[0],
      advice:
        recommended === undefined
          ? undefined
          : {
              type: advice?.type,
              settings: recommended.settings,
              ...formsOf(recommended.settings, target),
            },
    },
    undefined,
    2,
  );
  return `${text}\n`;
}
