import { parseDuration } from '@ml/config/internal';
import type { PlannedFault, SwarmPlan } from './plan.ts';
import { runPlan, type SwarmFailure, type SwarmOptions } from './run.ts';

/** A plan that fails, made smaller. */
export interface Shrunk {
  readonly plan: SwarmPlan;
  readonly failure: SwarmFailure;
  /** Number of plans that were tried. */
  readonly runs: number;
}

/** Limits of {@link shrinkPlan}. */
export interface ShrinkOptions extends SwarmOptions {
  /** Plans to try at most. Default 60. */
  readonly maxRuns?: number;
  readonly signal?: AbortSignal;
}

/** Plans that last less are not halved. */
const SHORTEST_MS = 2000;

/**
 * Makes a plan smaller while it fails by the same check: fewer faults, fewer nodes, less time, a better network, until
 * nothing more can be left out. The same plan always gives the same result.
 */
export async function shrinkPlan(
  plan: SwarmPlan,
  failure: SwarmFailure,
  options: ShrinkOptions = {},
): Promise<Shrunk> {
  const { maxRuns = 60, signal, canary } = options;
  let best: Shrunk = { plan, failure, runs: 0 };
  let runs = 0;
  const smaller = async (): Promise<boolean> => {
    for (const candidate of candidates(best.plan)) {
      if (runs >= maxRuns || signal?.aborted === true) return false;
      runs += 1;
      const outcome = await runPlan(candidate, { canary });
      if (outcome.failure?.check !== failure.check) continue;
      best = { plan: candidate, failure: outcome.failure, runs };
      return true;
    }
    return false;
  };
  while (await smaller());
  return { ...best, runs };
}

/** @internal Plans that are one step smaller, the largest steps first. Exported for tests. */
export function* candidates(plan: SwarmPlan): Generator<SwarmPlan> {
  const { timeline, nodes, duration, network, workload, ...rest } = plan;
  for (const size of [Math.ceil(timeline.length / 2), 1]) {
    for (let at = 0; size > 0 && at < timeline.length; at += size) {
      yield { ...plan, timeline: timeline.toSpliced(at, size) };
    }
  }
  if (nodes.length > 2) for (const { name } of nodes.toReversed()) yield without(plan, name);
  if ((parseDuration(duration) ?? 0) > SHORTEST_MS) yield shorter(plan);
  const { loss, duplicate, reorder, ...calm } = network;
  if (loss !== 0 || duplicate !== 0 || reorder !== 0) {
    yield { ...plan, network: { ...calm, loss: 0, duplicate: 0, reorder: 0 } };
  }
  if (workload !== undefined) yield { ...rest, timeline, nodes, duration, network };
}

/** The plan without a node, and without the faults that nobody is left for. */
function without(plan: SwarmPlan, name: string): SwarmPlan {
  const left = (_key: string, value: unknown): unknown => {
    return Array.isArray(value) ? value.filter((item) => item !== name) : value;
  };
  return {
    ...plan,
    nodes: plan.nodes.filter((node) => node.name !== name),
    timeline: plan.timeline.flatMap((fault): readonly PlannedFault[] => {
      const text = JSON.stringify(fault, left);
      return text.includes('[]') ? [] : [JSON.parse(text)];
    }),
  };
}

/** The plan in half the time. */
function shorter(plan: SwarmPlan): SwarmPlan {
  return {
    ...plan,
    duration: halved(plan.duration),
    timeline: plan.timeline.map((fault) => {
      const times = Object.entries(fault).map(([key, value]) => {
        const isTime = ['at', 'for', 'every'].includes(key) && typeof value === 'string';
        return [key, isTime ? halved(value) : value] as const;
      });
      return { ...fault, ...Object.fromEntries(times) };
    }),
  };
}

function halved(duration: string): string {
  return `${(parseDuration(duration) ?? 0) / 2}ms`;
}
