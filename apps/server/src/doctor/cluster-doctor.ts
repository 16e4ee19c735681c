import type { ClusterView, MemberView } from '../contract/schema.ts';
import { span } from './clocks.ts';
import type { Check, Diagnosis } from './diagnosis.ts';
import type { Problem } from './problems.ts';

/** What one node says. */
export interface NodeView {
  readonly cluster: ClusterView;
  readonly members: readonly MemberView[];
  /** Its clock minus ours, in milliseconds. */
  readonly clockMs: number;
}

/** Clocks may differ by this much. Heartbeats count as lost after a minute. */
const CLOCK_TOLERANCE_MS = 5000;
/** A node pings all others in turn, one a second or more often. It has had this many turns for each. */
const MISSED_TURNS = 5;
const MIN_SILENCE_MS = 60_000;

/** Compares what the nodes of a cluster say. Names the cause that has to be repaired first. */
export function examineCluster(nodes: readonly NodeView[]): Diagnosis {
  const looks = [
    { what: 'membership', well: 'the nodes are in one cluster', problem: splitProblem(nodes) },
    { what: 'clocks', well: 'agree', problem: clockProblem(nodes) },
    { what: 'links', well: 'each node reaches the others', problem: linkProblem(nodes) },
    { what: 'settings', well: 'are the same', problem: settingsProblem(nodes) },
  ];
  const checks = looks.map(
    ({ what, well, problem }): Check =>
      problem === undefined
        ? { what, result: 'ok', detail: well }
        : { what, result: 'wrong', detail: problem.cause },
  );
  return { problem: looks.find(({ problem }) => problem !== undefined)?.problem, checks };
}

function splitProblem(nodes: readonly NodeView[]): Problem | undefined {
  const [first] = nodes;
  if (first === undefined) return undefined;
  // Who is connected with the first node, directly or through others.
  const joined = new Set([first]);
  for (const one of joined) {
    for (const other of nodes) if (knows(one, other) || knows(other, one)) joined.add(other);
  }
  const apart = nodes.filter((node) => !joined.has(node));
  if (apart.length === 0) return undefined;
  const labels = new Set(nodes.map(({ cluster }) => cluster.label));
  return {
    type: 'split',
    cause: `${names([...joined])} and ${names(apart)} are in separate clusters`,
    fix:
      labels.size > 1
        ? 'If they belong together, give all the same -memberlist.cluster-label.'
        : 'If they belong together, name members of both sides in -memberlist.join of each, and restart the smaller side.',
  };
}

function clockProblem(nodes: readonly NodeView[]): Problem | undefined {
  const sorted = [...nodes].sort((a, b) => a.clockMs - b.clockMs);
  const [slow] = sorted;
  const fast = sorted.at(-1);
  if (slow === undefined || fast === undefined) return undefined;
  const apartMs = fast.clockMs - slow.clockMs;
  if (apartMs <= CLOCK_TOLERANCE_MS) return undefined;
  return {
    type: 'clock',
    cause: `the clock of ${fast.cluster.self} is ${span(apartMs / 1000)} ahead of that of ${slow.cluster.self}`,
    fix: 'Let NTP set the clocks of all machines.',
  };
}

/** Finds a node that gets no answer to its pings from a member that answers another node. */
function linkProblem(nodes: readonly NodeView[]): Problem | undefined {
  for (const node of nodes) {
    const cut = node.members.find(
      (member) => isSilent(node, member) && nodes.some((other) => hears(other, member.name)),
    );
    if (cut === undefined) continue;
    return {
      type: 'link',
      cause: `${node.cluster.self} cannot reach ${cut.name} at ${cut.addr}, although others can`,
      fix: 'Let this port through the firewalls and network policies on the way between the two, in both directions.',
    };
  }
  return undefined;
}

function settingsProblem(nodes: readonly NodeView[]): Problem | undefined {
  const drift = nodes.flatMap(({ cluster }) => cluster.issues).find(({ kind }) => kind === 'drift');
  if (drift === undefined) return undefined;
  return {
    type: 'settings',
    cause: drift.detail.replace(/\.$/, ''),
    fix: 'Give all nodes of a ring the same settings: they must agree on who holds a key.',
  };
}

function knows({ members }: NodeView, { cluster }: NodeView): boolean {
  return members.some(
    ({ name, state }) => name === cluster.self && (state === 'alive' || state === 'suspect'),
  );
}

function isSilent({ cluster, members }: NodeView, member: MemberView): boolean {
  if (member.name === cluster.self || member.state === 'dead' || member.state === 'left') {
    return false;
  }
  const { now, startedAt } = cluster;
  const heardAt = Math.max(member.rttAt ?? 0, startedAt, member.rttAt ? 0 : (member.since ?? 0));
  return now - heardAt > Math.max(MIN_SILENCE_MS, MISSED_TURNS * members.length * 1000);
}

/** Whether a node has had a recent answer of a member. */
function hears(node: NodeView, name: string): boolean {
  const member = node.members.find((one) => one.name === name);
  return member?.rttAt !== undefined && !isSilent(node, member);
}

function names(nodes: readonly NodeView[]): string {
  const shown = nodes.slice(0, 3).map(({ cluster }) => cluster.self);
  return shown.join(', ') + (nodes.length > 3 ? `, … (${nodes.length})` : '');
}
