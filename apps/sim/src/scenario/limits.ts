import { parseSelector } from '../faults/select.ts';
import type { TimelineEntry } from '../faults/timeline.ts';
import type { Problem } from './problem.ts';
import type { ScenarioText } from './schema.ts';

/** The largest scenario. Memory grows with the square of the nodes: 1,000 full nodes or 5,000 members take several GiB. */
export const LIMITS = {
  fileBytes: 1_000_000,
  /** Nodes that run at the same time, by mode. */
  nodes: { full: 2000, membership: 10_000, program: 200 },
  /** Nodes over the whole run. */
  nodesEver: 20_000,
  /** Entries of the timeline, each repetition counted. */
  faults: 100_000,
  years: 100,
  /** The shortest time between two samples, and between two writes. */
  intervalMs: 0.1,
  /** Writes that the workload begins at the same moment. */
  writesAtOnce: 100_000,
  valueBytes: 10_000_000,
} as const;

const YEAR_MS = 365 * 86_400_000;

/** Where a scenario is larger than the simulator can run. It does nothing for each node, so it is quick. */
export function beyondLimits(text: ScenarioText): readonly Problem[] {
  const { timeline, duration, sample, workload } = text;
  const faults = timeline.reduce((sum, { times = 1 }) => sum + times, 0);
  const problems = [
    ...above(['timeline'], faults, LIMITS.faults, 'entries with their repetitions'),
    ...above(['duration'], duration / YEAR_MS, LIMITS.years, 'years'),
    ...interval(['duration'], duration),
    ...interval(['sample'], sample),
  ];
  if (problems.length === 0) problems.push(...tooManyNodes(text));
  if (workload === undefined) return problems;
  const { every, writers, burst, value_bytes: bytes } = workload;
  return [
    ...problems,
    ...interval(['workload', 'every'], every),
    ...above(
      ['workload'],
      writers * burst,
      LIMITS.writesAtOnce,
      'writes at once (writers × burst)',
    ),
    ...above(['workload', 'value_bytes'], bytes, LIMITS.valueBytes, 'bytes'),
  ];
}

function tooManyNodes(text: ScenarioText): readonly Problem[] {
  const { nodes, timeline } = text;
  const mode = text.program === undefined ? text.mode : 'program';
  const what = `nodes at a time ${mode === 'program' ? 'of a program' : `in mode ${mode}`}`;
  let ever = nodes.reduce((sum, { count }) => sum + count, 0);
  let running = ever;
  let problems = above(['nodes'], running, LIMITS.nodes[mode], what);
  const steps = timeline.flatMap((entry, index) => {
    const { at, every = 0, times = 1 } = entry;
    const step = { index, added: addedBy(entry), removed: removedBy(entry) };
    return Array.from({ length: times }, (_, turn) => ({ ...step, atMs: at + turn * every }));
  });
  for (const { index, added, removed } of steps.toSorted((a, b) => a.atMs - b.atMs)) {
    if (problems.length > 0) break;
    ever += added;
    running = Math.max(0, running - removed) + added;
    problems = [
      ...above(['timeline', index], running, LIMITS.nodes[mode], what),
      ...above(['timeline', index], ever, LIMITS.nodesEver, 'nodes over the whole run'),
    ];
  }
  return problems;
}

function addedBy({ scale, ip_reuse: reuse }: TimelineEntry): number {
  return reuse === undefined ? (scale?.add ?? 0) : 1;
}

/** The nodes that an entry is certain to take away for good. */
function removedBy({ scale, kill, stop, for: lasting }: TimelineEntry): number {
  const texts = lasting === undefined ? (kill ?? stop ?? []) : [];
  const counts = texts.map(parseSelector).map((each) => (each.type === 'random' ? each.count : 1));
  return counts.reduce((most, count) => Math.max(most, count), scale?.remove ?? 0);
}

function above(
  path: Problem['path'],
  value: number,
  limit: number,
  what: string,
): readonly Problem[] {
  if (value <= limit) return [];
  const [found, most] = [Math.ceil(value), limit].map((each) => each.toLocaleString('en-US'));
  return [{ path, message: `${found} ${what} are too many: the limit is ${most}` }];
}

function interval(path: Problem['path'], ms: number): readonly Problem[] {
  return ms >= LIMITS.intervalMs
    ? []
    : [{ path, message: `write at least ${LIMITS.intervalMs}ms` }];
}
