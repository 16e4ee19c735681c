import type { MemberReport, Survey } from '@ml/cluster/internal';
import { duration } from '../../contract/format.ts';
import type {
  ServiceFinding,
  ServiceMap,
  ServiceMember,
  ServiceRun,
  ServiceView,
} from '../../contract/service.ts';
import type { ServiceHistory } from '../../watch/service-history.ts';
import { named } from '../ring-words.ts';

const REACH =
  'Check that the members run and do not hang. Then check the address, -memberlist.cluster-label, the secret (ML_CLUSTER_SECRET or -secret.file) and firewalls.';
const RELIEVE = 'Add replicas, or move synchronous work off the event loop. It stays a member.';
/** What to do, by the code of a member's reason. Its other reasons are transient, or are findings of their own. */
const FIXES: ReadonlyMap<string, string> = new Map([
  ['joining', 'If it lasts, compare its join, label and secret with those of the others.'],
  ['unreachable', 'Open its port to the other members, or give it the option advertise.'],
  ['loading', 'Wait; large maps take some seconds.'],
  ['jobs', 'Do what the message says; no run starts until then.'],
]);

/** Merges the members' own views into one, and says what is wrong. */
export function serviceView(
  survey: Survey,
  history: ServiceHistory,
  at: number,
  label: string,
): ServiceView {
  const { reports } = survey;
  const members = membersOf(reports);
  const brokenLinks = reports.flatMap(({ id, brokenLinks }) =>
    brokenLinks.map(({ member, via }) => ({ from: id, to: member, via })),
  );
  const jobs = jobsOf(reports);
  const view = {
    at,
    label,
    members,
    missing: history.missing.map(({ id, address, lastSeenUnixMs }) => ({
      id,
      address,
      lastSeenUnixMs,
    })),
    brokenLinks,
    jobs,
    pendingJobs: pendingJobsOf(reports, jobs),
    maps: mapsOf(reports),
    shardedMaps: shardedMapsOf(reports),
  };
  return { ...view, findings: findingsOf(survey, history, view) };
}

function findingsOf(
  { reports, failures }: Survey,
  history: ServiceHistory,
  view: Omit<ServiceView, 'findings'>,
): readonly ServiceFinding[] {
  if (reports.length === 0) {
    const tried = failures.slice(0, 3).map(({ address, error }) => `${address}: ${error}`);
    return [
      {
        type: 'no-answer',
        tone: 'bad',
        cause: `no member answers (${tried.join('; ')})`,
        fix: REACH,
      },
    ];
  }
  const findings = missingFindings(view);
  for (const { address, error } of failures) {
    if (history.knows(address)) continue;
    const cause = `${address} does not answer: ${error}`;
    const fix = 'Start the member that belongs there, or leave that address out.';
    findings.push({ type: 'no-report', tone: 'warn', cause, fix });
  }
  const groups = groupsOf(reports);
  if (groups.length > 1) {
    const cause = `the cluster is split into ${groups.length} groups: ${groups.map((ids) => ids.join(', ')).join(' | ')}`;
    const fix =
      'Look for a firewall between the groups, and check that join leads from one to the other.';
    findings.push({ type: 'split', tone: 'bad', cause, fix });
  }
  for (const { id, status } of reports) {
    for (const { code, message } of status.reasons) {
      const fix = FIXES.get(code);
      const tone = code === 'jobs' || code === 'unreachable' ? 'bad' : 'warn';
      if (fix !== undefined) findings.push({ type: code, tone, cause: `${id}: ${message}`, fix });
    }
  }
  const busy = busyMembers(reports, view.members);
  for (const cause of busy.values())
    findings.push({ type: 'busy', tone: 'warn', cause, fix: RELIEVE });
  for (const { from, to, via } of view.brokenLinks) {
    const cause = `${from} cannot reach ${to}; ${via === undefined ? 'messages are queued' : `${via} relays its messages`}`;
    findings.push({
      type: 'broken-link',
      tone: 'warn',
      cause,
      fix: 'Open the gossip port between the two, in both directions.',
    });
  }
  for (const { id, address } of view.members.filter(({ state }) => state === 'unknown')) {
    if (busy.has(id)) continue;
    const error =
      failures.find((failure) => failure.address === address)?.error ?? 'it was not asked';
    const fix = 'Check that it runs, and that this machine can reach its address.';
    findings.push({
      type: 'no-report',
      tone: 'warn',
      cause: `${id} at ${address} gives no report: ${error}`,
      fix,
    });
  }
  for (const { job, outcome, member } of view.jobs) {
    if (outcome !== 'failed' && outcome !== 'lost') continue;
    const cause = `the last run of ${job} ${outcome === 'lost' ? 'was lost' : 'failed'}`;
    findings.push({
      type: `job-${outcome}`,
      tone: 'warn',
      cause,
      fix: `Read the log of ${member}.`,
    });
  }
  return findings.toSorted((a, b) => Number(b.tone === 'bad') - Number(a.tone === 'bad'));
}

function missingFindings({
  at,
  members,
  missing,
  shardedMaps,
}: Omit<ServiceView, 'findings'>): ServiceFinding[] {
  if (missing.length === 0) return [];
  const [is, it, them] = missing.length === 1 ? ['is', 'it', 'it'] : ['are', 'they', 'them'];
  const loss =
    shardedMaps.length > 0 ? ` Items of sharded maps that only ${it} held are lost.` : '';
  return [
    {
      type: 'missing',
      tone: missing.length >= members.length ? 'bad' : 'warn',
      cause: `${named(missing.map(({ id }) => id))} ${is} missing: ${it} crashed, hung or got cut off ${named(missing.map(({ lastSeenUnixMs }) => duration(at - lastSeenUnixMs)))} ago`,
      fix: `Restart or replace ${them}.${loss} If the service is meant to be smaller, dismiss ${them} on the page of ml-server attach, or with ${missing.map(({ id }) => `--dismiss=${id}`).join(' ')}.`,
    },
  ];
}

/** One sentence for each busy member, by id. Its peers report it too, since it may be too busy to answer. */
function busyMembers(
  reports: readonly MemberReport[],
  members: readonly ServiceMember[],
): ReadonlyMap<string, string> {
  const reasons = reports.flatMap(({ status }) =>
    status.reasons.filter(({ code }) => code === 'busy'),
  );
  return new Map(
    members.flatMap(({ id }) => {
      const reason = reasons.find(({ message }) => message.startsWith(`${id} `));
      return reason === undefined ? [] : [[id, reason.message] as const];
    }),
  );
}

/** The connected components of "one lists the other". A member that is shutting down has left on purpose. */
function groupsOf(reports: readonly MemberReport[]): readonly (readonly string[])[] {
  const staying = reports.filter(
    ({ status }) => !status.reasons.some(({ code }) => code === 'stopping'),
  );
  let groups: readonly ReadonlySet<string>[] = [];
  for (const { id, members } of staying) {
    const own = [id, ...members.map((member) => member.id)];
    const joined = groups.filter((group) => own.some((one) => group.has(one)));
    groups = [
      ...groups.filter((group) => !joined.includes(group)),
      new Set([...joined.flatMap((group) => [...group]), ...own]),
    ];
  }
  return groups.map((group) => [...group].sort(byName));
}

function membersOf(reports: readonly MemberReport[]): readonly ServiceMember[] {
  const addresses = new Map(
    reports.flatMap(({ members }) => members.map(({ id, address }) => [id, address] as const)),
  );
  const statuses = new Map(reports.map(({ id, status }) => [id, status]));
  return [...addresses.keys()].sort(byName).map((id) => {
    const status = statuses.get(id);
    const known = status?.ready ? 'ready' : 'not ready';
    return {
      id,
      address: addresses.get(id) ?? '',
      state: status === undefined ? 'unknown' : known,
      sees: status?.members,
    };
  });
}

function jobsOf(reports: readonly MemberReport[]): readonly ServiceRun[] {
  // Of two reports of one attempt, the one that knows its end is newer.
  const oldestFirst = reports
    .flatMap(({ jobs }) => jobs)
    .sort(
      (a, b) =>
        a.dueUnixMs - b.dueUnixMs ||
        a.startedUnixMs - b.startedUnixMs ||
        Number(b.outcome === 'running') - Number(a.outcome === 'running'),
    );
  const newest = new Map(oldestFirst.map(({ startedUnixMs: _, ...run }) => [run.job, run]));
  return [...newest.values()].sort((a, b) => byName(a.job, b.job));
}

function pendingJobsOf(
  reports: readonly MemberReport[],
  runs: readonly ServiceRun[],
): ServiceView['pendingJobs'] {
  const pending = new Map(
    reports.flatMap(({ schedules }) => schedules).map((one) => [one.job, one]),
  );
  for (const { job } of runs) pending.delete(job);
  return [...pending.values()].sort((a, b) => byName(a.job, b.job));
}

function shardedMapsOf(reports: readonly MemberReport[]): ServiceView['shardedMaps'] {
  const parts = reports.flatMap(({ shardedMaps }) => shardedMaps);
  return [...Map.groupBy(parts, ({ name }) => name)]
    .map(([name, all]) => ({
      name,
      items: all.reduce((sum, { items }) => sum + items, 0),
      bytes: all.reduce((sum, { bytes }) => sum + bytes, 0),
      members: all.length,
    }))
    .sort((a, b) => byName(a.name, b.name));
}

function mapsOf(reports: readonly MemberReport[]): readonly ServiceMap[] {
  const copies = reports.map(({ maps }) => new Map(maps.map((map) => [map.name, map])));
  return [...new Set(copies.flatMap((maps) => [...maps.keys()]))].sort(byName).map((name) => {
    const items = copies.map((maps) => maps.get(name)?.items ?? 0);
    const bytes = copies.map((maps) => maps.get(name)?.bytes ?? 0);
    return {
      name,
      items: Math.max(...items),
      fewestItems: Math.min(...items),
      bytes: Math.max(...bytes),
    };
  });
}

function byName(a: string, b: string): number {
  return a < b ? -1 : 1;
}
