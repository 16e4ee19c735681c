import { issueAdvice, issueCause, issueLine } from '../contract/issue-words.ts';
import type { ClusterView, Issue } from '../contract/schema/cluster.ts';
import type { InstanceView, MemberView } from '../contract/schema/instances.ts';
import { span } from './clocks.ts';
import type { Check, Diagnosis } from './diagnosis.ts';
import type { Problem } from './problems.ts';

/** What one node says. */
export interface NodeView {
  readonly cluster: ClusterView;
  readonly members: readonly MemberView[];
  readonly instances: readonly InstanceView[];
  /** Its clock minus ours, in milliseconds. */
  readonly clockMs: number;
  /** {@link clockMs} may be off by half of this. */
  readonly roundTripMs: number;
}

/** Clocks may differ by this much. Heartbeats count as lost after a minute. */
const CLOCK_TOLERANCE_MS = 5000;
/** A node pings all others in turn, one a second or more often. It has had this many turns for each. */
const MISSED_TURNS = 5;
const MIN_SILENCE_MS = 60_000;
const MAX_LISTED = 5;

/** Compares what the nodes of a cluster say. Names the cause that has to be repaired first. */
export function examineCluster(nodes: readonly NodeView[]): Diagnosis {
  const uncompared = nodes.length < 2 ? 'not checked, it takes two nodes' : undefined;
  const isEmpty = nodes.every(({ instances }) => instances.length === 0);
  const looks = [
    {
      what: 'membership',
      well: 'the nodes are in one cluster',
      unknown: uncompared,
      problem: splitProblem(nodes),
    },
    {
      what: 'joins',
      well: 'no node is isolated',
      problem: issueProblem(nodes, ['unreachable', 'alone']),
    },
    { what: 'clocks', well: 'agree', unknown: uncompared, problem: clockProblem(nodes) },
    {
      what: 'links',
      well: 'each node reaches the others',
      unknown: uncompared ?? youthOf(nodes),
      problem: linkProblem(nodes),
    },
    {
      what: 'settings',
      well: 'are the same',
      unknown: uncompared,
      problem: settingsProblem(nodes) ?? ringKeyProblem(nodes),
    },
    {
      what: 'instances',
      well: 'are distinct and up',
      unknown: isEmpty ? 'not checked, the ring has none' : undefined,
      problem:
        sharedIdProblem(nodes) ??
        unregisteredProblem(nodes) ??
        addressProblem(nodes) ??
        issueProblem(nodes, ['address', 'gone', 'missing', 'stuck', 'silent', 'suspected']),
    },
  ];
  const checks = looks.map(
    ({ what, well, unknown, problem }): Check =>
      problem === undefined
        ? { what, result: unknown === undefined ? 'ok' : 'unknown', detail: unknown ?? well }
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
  if (apartMs <= CLOCK_TOLERANCE_MS + (fast.roundTripMs + slow.roundTripMs) / 2) return undefined;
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

/** All issues of these kinds, from the node that reports the most severe one. */
function issueProblem(
  nodes: readonly NodeView[],
  kinds: readonly Issue['kind'][],
): Problem | undefined {
  for (const kind of kinds) {
    for (const { cluster } of nodes) {
      const worst = cluster.issues.find((one) => one.kind === kind);
      if (worst === undefined) continue;
      const title = issueLine(worst, listOf);
      const others = cluster.issues
        .filter((one) => kinds.includes(one.kind))
        .map((one) => issueLine(one, listOf))
        .filter((other) => other !== title);
      const also = others.length > 0 ? `. Also: ${listOf(others, '; ')}` : '';
      const cause = `${cluster.instance ?? cluster.self} reports: ${title}. ${issueCause(worst).replace(/\.$/, '')}${also}`;
      return { type: kind, cause, fix: issueAdvice(worst, cluster.action) };
    }
  }
  return undefined;
}

function addressProblem(nodes: readonly NodeView[]): Problem | undefined {
  const found = nodes.flatMap(({ cluster }) => cluster.product?.misaddressed ?? []);
  if (found.length === 0) return undefined;
  const troubles = new Set(
    found.map(({ ring, id, trouble }) => `in the ring ${ring}, ${id} ${trouble}`),
  );
  return {
    type: 'ring-address',
    cause: listOf([...troubles], '; '),
    fix: 'Set the address that it registers to its own IP, without a port, and restart it.',
  };
}

/** Members whose rings have one name but different keys never see each other's instances. */
function ringKeyProblem(nodes: readonly NodeView[]): Problem | undefined {
  const [a, b] = pairOf(
    nodes,
    (one, other) => one.ring.name === other.ring.name && one.ring.key !== other.ring.key,
  );
  if (a === undefined || b === undefined) return undefined;
  return {
    type: 'ring-key',
    cause: `${a.self} keeps the ring ${a.ring.name} at ${a.ring.key}, and ${b.self} at ${b.ring.key}`,
    fix: 'Give them the same -ring.prefix and -ring.key, or, if the rings are meant to differ, each its own -ring.name.',
  };
}

function sharedIdProblem(nodes: readonly NodeView[]): Problem | undefined {
  const [a, b] = pairOf(
    nodes,
    (one, other) => one.instance === other.instance && one.ring.key === other.ring.key,
  );
  if (a === undefined || b === undefined) return undefined;
  return {
    type: 'instance-id',
    cause: `${a.self} and ${b.self} both register as the instance ${a.instance}`,
    fix: 'Give each its own -ring.instance-id. The default is the host name.',
  };
}

/** A member whose own instance is missing, which is what leaving a product's ring looks like. */
function unregisteredProblem(nodes: readonly NodeView[]): Problem | undefined {
  const node = nodes.find(({ cluster: { instance, ring, rings }, instances }) => {
    const isListed =
      ring.key === rings[0]?.key && !ring.settings?.some(({ name }) => name === 'excluded zones');
    return isListed && instance !== undefined && !instances.some(({ id }) => id === instance);
  });
  if (node === undefined) return undefined;
  const { self, instance, ring } = node.cluster;
  return {
    type: 'unregistered',
    cause: `the instance ${instance} of ${self} is not in the ring ${ring.key}`,
    fix: 'Its /ready and its log say why. If the ring is that of a Grafana product, use another -ring.key or -ring.mode=observer.',
  };
}

/** Two nodes that both have an instance and match; none if there are no such two. */
function pairOf(
  nodes: readonly NodeView[],
  matches: (one: ClusterView, other: ClusterView) => boolean,
): readonly ClusterView[] {
  const members = nodes
    .map(({ cluster }) => cluster)
    .filter(({ instance }) => instance !== undefined);
  for (const [at, one] of members.entries()) {
    const other = members.slice(at + 1).find((later) => matches(one, later));
    if (other !== undefined) return [one, other];
  }
  return [];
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
  return now - heardAt > silenceMs(members);
}

function silenceMs(members: readonly MemberView[]): number {
  return Math.max(MIN_SILENCE_MS, MISSED_TURNS * members.length * 1000);
}

/** Why links cannot be judged yet: a node has just started, and has no ack from some member so far. */
function youthOf(nodes: readonly NodeView[]): string | undefined {
  const young = nodes.find(
    ({ cluster: { self, now, startedAt }, members }) =>
      now - startedAt <= silenceMs(members) &&
      members.some(({ name, state, rttAt }) => name !== self && state === 'alive' && !rttAt),
  );
  return young && `not checked, ${young.cluster.self} has not probed every member yet`;
}

/** Whether a node has had a recent answer of a member. */
function hears(node: NodeView, name: string): boolean {
  const member = node.members.find((one) => one.name === name);
  return member?.rttAt !== undefined && !isSilent(node, member);
}

function names(nodes: readonly NodeView[]): string {
  return listOf(nodes.map(({ cluster }) => cluster.self));
}

function listOf(items: readonly string[], separator: string = ', '): string {
  const more = items.length > MAX_LISTED ? [`… (${items.length})`] : [];
  return [...items.slice(0, MAX_LISTED), ...more].join(separator);
}
