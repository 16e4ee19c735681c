import { join } from 'node:path';
import { wallMs } from '../node-wall-clock.ts';
import { runSeeds, type SeedResult } from '../swarm/node-seed-pool.ts';
import { drawPlan } from '../swarm/plan.ts';
import { formatReplay } from '../swarm/replay.ts';
import type { Canary, SwarmFailure } from '../swarm/run.ts';
import { shrinkPlan } from '../swarm/shrink.ts';
import { type Command, type CommandContext, INTERRUPTED } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { commit } from './node-commit.ts';
import { makeFolder, writeOutput } from './output.ts';
import { canaryFlag, canaryOf } from './replay-arguments.ts';
import { shardOf } from './shard.ts';

const flagTable: FlagTable = {
  seeds: { value: 'N', help: 'Number of clusters. Default 20.' },
  'first-seed': { value: 'N', help: 'Default 0.' },
  shard: { value: 'i/n', help: 'Run one shard of the seeds, 0/4 for example.' },
  workers: { value: 'N', help: 'Parallel runs. Default 1.' },
  out: { value: 'DIR', help: 'Write the plans of failing runs, for replay.' },
  canary: canaryFlag,
};

/** `ml-sim swarm`: runs random clusters with random faults. */
export const swarmCommand: Command = {
  name: 'swarm',
  args: '',
  summary: 'Run random clusters with random faults, and check invariants',
  details: ['A failing run is shrunk, and printed as a command that replays it.'],
  flags: flagTable,
  run: async (argv, context) => {
    const options = swarmArguments(argv);
    const { seeds, workers, canary } = options;
    const [first] = seeds;
    context.stdout(
      `commit ${commit(context.env)}, ${seeds.length} seeds from ${first ?? 'none'} on, ${workers} workers` +
        `${canary === undefined ? '' : `, canary ${canary}`}\n`,
    );
    const startedAtMs = wallMs();
    const tally = { runs: 0, failed: 0, virtualMs: 0, events: 0 };
    for await (const result of runSeeds(seeds, { workers, canary })) {
      tally.runs += 1;
      if (result.type === 'ran') {
        tally.virtualMs += result.outcome.virtualMs;
        tally.events += result.outcome.events;
      }
      if (await report(result, options, context)) tally.failed += 1;
      if (context.signal.aborted) break;
    }
    const seconds = (wallMs() - startedAtMs) / 1000;
    context.stdout(
      `${tally.runs} seeds, ${tally.failed} failed; ${hours(tally.virtualMs)} of virtual time, ` +
        `${tally.events} events, in ${seconds.toFixed(1)} s\n`,
    );
    if (context.signal.aborted) return INTERRUPTED;
    return tally.failed > 0 ? 1 : 0;
  },
};

/** The arguments of `ml-sim swarm`. */
interface SwarmArguments {
  /** The seeds of this shard, ascending. */
  readonly seeds: readonly number[];
  readonly workers: number;
  readonly canary: Canary | undefined;
  /** Folder for plans that failed; undefined to keep none. */
  readonly out: string | undefined;
}

const MAX_SEEDS = 10_000_000;

function swarmArguments(argv: readonly string[]): SwarmArguments {
  const flags = new Flags('swarm', argv, flagTable);
  const count = flags.number('seeds', { least: 1, most: MAX_SEEDS }) ?? 20;
  const first = flags.number('first-seed', { least: 0 }) ?? 0;
  const shard = shardOf(flags);
  const seeds = Array.from({ length: count }, (_, offset) => first + offset);
  return {
    seeds: seeds.filter((seed) => seed % shard.of === shard.index),
    workers: flags.number('workers', { least: 1, most: 256 }) ?? 1,
    canary: canaryOf(flags),
    out: flags.text('out'),
  };
}

/** Returns whether a seed has failed. If so, shrinks its plan and prints how to repeat it. */
async function report(
  result: SeedResult,
  { canary, out }: SwarmArguments,
  { stdout, env, signal }: CommandContext,
): Promise<boolean> {
  const plan = drawPlan(result.seed);
  const flag = canary === undefined ? '' : ` --canary ${canary}`;
  const head = `SEED ${result.seed} failed at commit ${commit(env)}`;
  if (result.type === 'threw') {
    stdout(`${head}\n  ${result.error}\n  options ${JSON.stringify(plan)}\n`);
    stdout(`  ml-sim replay --seed ${result.seed}${flag}\n`);
    return true;
  }
  const { failure } = result.outcome;
  if (failure === undefined) return false;
  stdout(`${head}\n  ${failureText(failure)}\n  options ${JSON.stringify(plan)}\n`);
  const shrunk = await shrinkPlan(plan, failure, { canary, signal });
  const { nodes, timeline } = shrunk.plan;
  stdout(
    `  shrunk in ${shrunk.runs} runs to ${nodes.length} nodes and ${timeline.length} faults: ${failureText(shrunk.failure)}\n`,
  );
  if (out === undefined) {
    stdout(`  ml-sim replay --seed ${result.seed}${flag}\n`);
  } else {
    makeFolder('out', out);
    const file = join(out, `seed-${result.seed}.json`);
    writeOutput('out', file, formatReplay({ canary, plan: shrunk.plan }));
    stdout(`  ml-sim replay ${file}\n`);
  }
  return true;
}

/** A failure in one line. */
export function failureText({ check, atMs, what }: SwarmFailure): string {
  return `${check}: ${what} (at ${(atMs / 1000).toFixed(1)} s)`;
}

function hours(ms: number): string {
  return `${(ms / 3_600_000).toFixed(1)} h`;
}
