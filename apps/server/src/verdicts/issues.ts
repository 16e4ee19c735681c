import { portOf, readinessOf } from '@ml/kv/internal';
import { formatAddress } from '@ml/transport/internal';
import type { Issue } from '../contract/schema/cluster.ts';
import {
  decodeSettings,
  differences,
  observerSettings,
  toldRing,
} from '../member/shared-settings.ts';
import type { Departure } from '../watch/departures.ts';
import type { MemberSnapshot } from '../watch/member-snapshots.ts';
import { isDialled } from '../watch/ring-hosts.ts';
import { sentence } from './ring-words.ts';
import type { ClusterSnapshot } from './snapshot.ts';
import { missingOf } from './unavailable.ts';

/** Instances with the same problem count as one issue if it began within this time. */
const SAME_TIME_MS = 60_000;
/** A member that refuted several suspicions in this time runs, but does not answer as it should. */
const SUSPICION_LOOKBACK_MS = 600_000;
/** A process may take this long to register, as when it replays its data. */
const START_MS = 600_000;

const ORDER = [
  'alone',
  'unreachable',
  'address',
  'gone',
  'missing',
  'silent',
  'stuck',
  'suspected',
  'unconfirmed',
  'drift',
] as const;

/** What needs attention, the most severe first. */
export function issuesOf(snapshot: ClusterSnapshot): readonly Issue[] {
  const single = snapshot.observed.inspection.instances.flatMap((_, position) => {
    const issue = instanceIssue(snapshot, position);
    return issue === undefined ? [] : [issue];
  });
  single.push(...missingOf(snapshot).map(missingIssue));
  single.sort((a, b) => a.since - b.since);
  const groups: Issue[] = [];
  for (const issue of single) {
    const at = groups.findLastIndex(
      ({ kind, crashed, starting, zone, since }) =>
        kind === issue.kind &&
        crashed === issue.crashed &&
        starting === issue.starting &&
        zone === issue.zone &&
        issue.since - since <= SAME_TIME_MS,
    );
    const group = groups[at];
    if (group === undefined) {
      groups.push(issue);
      continue;
    }
    const { accuser, confirmedBy } = group;
    const isSame = accuser === issue.accuser;
    groups[at] = {
      ...group,
      ids: [...group.ids, ...issue.ids],
      sinceEach: [...(group.sinceEach ?? [group.since]), issue.since],
      accuser: isSame ? accuser : undefined,
      confirmedBy: isSame ? confirmedBy : [],
    };
  }
  return [
    ...aloneIssue(snapshot),
    ...unreachableIssue(snapshot),
    ...sharedAddresses(snapshot),
    ...groups,
    ...driftIssue(snapshot),
  ].sort((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || b.ids.length - a.ids.length);
}

function missingIssue({ id, zone, unixMs, crashedUnixMs }: Departure): Issue {
  const common = { kind: 'missing', ids: [id], zone, confirmedBy: [] } as const;
  if (crashedUnixMs === undefined)
    return { ...common, since: unixMs, detail: 'It has left the ring, and has not returned.' };
  const detail = 'It has crashed or is cut off, and the ring has dropped its entry.';
  return { ...common, since: crashedUnixMs, crashed: true, detail };
}

/** What is wrong with the instance at a position of the ring. */
export function instanceIssue(snapshot: ClusterSnapshot, position: number): Issue | undefined {
  const { inspection, unixMs } = snapshot.observed;
  const instance = inspection.instances[position];
  if (instance === undefined) return undefined;
  const { id, zone, heartbeatUnixS } = instance;
  const isFresh = inspection.isFresh(position, unixMs);
  if (isFresh && !snapshot.mayBeDown(id)) return undefined;
  const silentSince = heartbeatUnixS * 1000 + snapshot.ring.rules.timeoutMs.value;
  const member = snapshot.members.get(id);
  const nameOf = (name: string): string => snapshot.watch.instanceNames.of(name);
  const accuser = member?.accuser && nameOf(member.accuser);
  const common = { ids: [id], zone, confirmedBy: (member?.confirmedBy ?? []).map(nameOf) };
  // Each later stage of a crash keeps the time of its first sign.
  const goneSince = (stageUnixMs: number): number =>
    Math.min(stageUnixMs, Math.max(heartbeatUnixS * 1000, member?.troubledUnixMs ?? stageUnixMs));
  const probe = member ? member.probe : snapshot.probeOf(instance);
  if (probe !== undefined && snapshot.crashed.has(id)) {
    const detail = `It sends no heartbeats, and does not answer /ready (${probe.answer}).`;
    return { ...common, kind: 'gone', since: goneSince(probe.sinceUnixMs), detail };
  }
  if (isFresh && member?.probe !== undefined && snapshot.pinged.has(id)) {
    const detail = `It does not answer /ready (${member.probe.answer}), and has not answered a gossip ping yet.`;
    return { ...common, kind: 'suspected', since: member.probe.sinceUnixMs, detail };
  }
  const isAssumed = snapshot.ring.rules.timeoutMs.source === 'assumed';
  // A live member outweighs a timeout that is only a guess.
  if (isAssumed && member?.state === 'alive') return undefined;
  if (member === undefined) {
    const lastHeartbeat = Math.min(unixMs, heartbeatUnixS * 1000);
    if (snapshot.evidence.get(id) === 'unconfirmed') {
      const detail =
        'Gossip knows no member of its name, and this node has seen no recent heartbeat of it arrive.';
      return { ...common, kind: 'unconfirmed', since: lastHeartbeat, detail };
    }
    const detail = 'Gossip knows no member of its name.';
    return { ...common, kind: 'silent', since: isFresh ? lastHeartbeat : silentSince, detail };
  }
  if (isStarting(snapshot, member, heartbeatUnixS)) {
    const detail = 'A new process has joined gossip, but has not registered in the ring yet.';
    return { ...common, kind: 'stuck', since: silentSince, starting: true, detail };
  }
  if (member.state === 'alive') {
    const detail = 'Gossip still reaches it: its process runs.';
    return { ...common, kind: 'stuck', since: silentSince, detail };
  }
  if (isFresh && member.state === 'suspect') {
    const refuted = portOf(snapshot.watch.kv)
      .journal.entries({ sinceUnixMs: unixMs - SUSPICION_LOOKBACK_MS, untilUnixMs: unixMs })
      .filter(({ kind, subject }) => kind === 'refuted' && subject === member.member.name).length;
    const detail =
      refuted < 2
        ? `It does not answer gossip at ${formatAddress(member.member.address)}. If it is alive and can be reached there, it can still refute the suspicion.`
        : `It does not answer gossip, but refuted ${refuted} suspicions in the last ten minutes. So it runs: look at its load, and whether others can reach it at ${formatAddress(member.member.address)}.`;
    const since = member.sinceUnixMs ?? unixMs;
    return { ...common, kind: 'suspected', since, accuser, detail };
  }
  return {
    ...common,
    kind: 'gone',
    since: goneSince(member.sinceUnixMs ?? silentSince),
    accuser,
    detail:
      member.state === 'left'
        ? 'Its member has left the cluster, but its entry is still in the ring.'
        : `Gossip does not reach it: its member is ${member.state}.`,
  };
}

/** Whether a member has recently followed an earlier process of its instance. */
function isStarting(
  { everyone, observed, watch }: ClusterSnapshot,
  { member, state, sinceUnixMs = 0 }: MemberSnapshot,
  heartbeatUnixS: number,
): boolean {
  if (
    state !== 'alive' ||
    sinceUnixMs < Math.max(heartbeatUnixS * 1000, observed.unixMs - START_MS)
  )
    return false;
  const names = watch.instanceNames;
  return everyone.some(
    (one) => one.member !== member && names.of(one.member.name) === names.of(member.name),
  );
}

/** Live instances with one address: all requests for them reach one process. A ring that only lists processes gets none. */
export function sharedAddresses(snapshot: ClusterSnapshot): readonly Issue[] {
  const { observed, isDown, watch } = snapshot;
  const { rules } = snapshot.ring;
  const placesKeys = rules.strategy.value !== 'list';
  if (!(placesKeys || rules.writesToAny || rules.partitions || isDialled(rules))) return [];
  const { inspection, unixMs } = observed;
  const live = inspection.instances.filter(
    ({ id, addr }, at) => addr !== '' && !isDown(id) && inspection.isFresh(at, unixMs),
  );
  return [...Map.groupBy(live, ({ addr }) => addr)]
    .filter(([, instances]) => instances.length > 1)
    .map(([addr, instances]) => {
      const ids = instances.map(({ id }) => id);
      const registered = instances.map(({ registeredUnixS }) => registeredUnixS * 1000);
      const since = Math.min(unixMs, Math.max(...registered) || watch.startUnixMs);
      const detail = `All have the address ${addr}, so their ${placesKeys ? 'replicas' : 'requests'} go to one process.`;
      return { kind: 'address', ids, since, confirmedBy: [], detail };
    });
}

/** Live nodes of the ring have different settings, or this observer has others than they. */
function driftIssue({ ring, observed, members, isDown, watch }: ClusterSnapshot): readonly Issue[] {
  if (!observed.isNow) return [];
  const settings = new Map<string, readonly (string | undefined)[]>();
  for (const { id } of observed.inspection.instances) {
    const member = members.get(id)?.member;
    if (member === undefined || isDown(id) || toldRing(member, ring.key) === undefined) continue;
    settings.set(id, decodeSettings(member.meta) ?? []);
  }
  const { factor, zones, timeoutMs } = ring.rules;
  if (settings.size > 0 && !settings.has(watch.ownId ?? '')) {
    const told = { factor: factor.value, zones: zones.value, timeoutMs: timeoutMs.value };
    settings.set(watch.instanceNames.of(watch.kv.name), observerSettings(told));
  }
  const found = differences(settings);
  if (found.length === 0) return [];
  const ids = [...new Set(found.flatMap((one) => one.ids))];
  const since = ids.map((id) => members.get(id)?.sinceUnixMs ?? watch.startUnixMs);
  const detail = `${found.map(({ text }) => text).join('; ')}.`;
  return [{ kind: 'drift', ids, since: Math.max(...since), confirmedBy: [], detail }];
}

/** This node sees no other member although it has addresses to join. */
function aloneIssue({ watch, observed }: ClusterSnapshot): readonly Issue[] {
  const tried = observed.isNow ? portOf(watch.kv).joining.isolation : undefined;
  if (tried === undefined) return [];
  const readiness = readinessOf(watch.kv);
  const { name } = watch.kv;
  const lastOther = portOf(watch.kv)
    .journal.entries()
    .find(({ kind, subject }) => ['died', 'left'].includes(kind) && subject !== name);
  return [
    {
      kind: 'alone',
      ids: [],
      since: lastOther?.unixMs ?? watch.startUnixMs,
      confirmedBy: [],
      detail:
        readiness.type === 'ready'
          ? `${watch.instanceNames.of(name)} sees no other member.`
          : sentence(readiness.reason),
      tried,
    },
  ];
}

/** No other member can reach this node, so it declares them dead, and they declare it dead. */
function unreachableIssue({ watch, observed }: ClusterSnapshot): readonly Issue[] {
  const { journal } = portOf(watch.kv);
  const readiness = readinessOf(watch.kv);
  if (!observed.isNow || readiness.type === 'ready' || readiness.stage !== 'reach') return [];
  const first = journal.entries().findLast(({ kind }) => kind === 'unreachable');
  const since = first?.unixMs ?? watch.startUnixMs;
  const detail = sentence(readiness.reason);
  return [{ kind: 'unreachable', ids: [], since, confirmedBy: [], detail }];
}
