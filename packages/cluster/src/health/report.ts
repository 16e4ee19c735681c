import type { Member } from '@ml/gossip';
import { isRecord } from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import type { BrokenLink } from '../connections/message-transport.ts';
import { clusterMember } from '../members/roster.ts';
import type { ReportedMap } from '../peers/feature.ts';
import type { ClusterStatus } from './status.ts';

/** The most jobs in a report. Those that ran last are included. */
export const MAX_REPORTED_RUNS = 1000;

/** A member's report to an observer. All strings come from another process: escape them. */
export interface MemberReport {
  readonly id: string;
  readonly status: ClusterStatus;
  /** The live members as this one sees them, itself included. In a partition the lists differ. */
  readonly members: readonly ReportedMember[];
  readonly brokenLinks: readonly BrokenLink[];
  /** The newest run of each job that this member knows of. */
  readonly jobs: readonly ReportedRun[];
  /** The jobs of `every()` in this process, whether or not they have run. */
  readonly schedules: readonly { readonly job: string; readonly intervalMs: number }[];
  readonly maps: readonly ReportedMap[];
  /** This member's part of each sharded map, rate limit and cache, backups included. */
  readonly shardedMaps: readonly ReportedMap[];
  /** How long this member has run, and who has gone meanwhile. Members of 0.11 do not send it. */
  readonly history?: { readonly upMs: number; readonly departures: readonly ReportedDeparture[] };
}

/** A former member, as another one saw it. */
export interface ReportedDeparture extends Pick<ReportedMember, 'id' | 'name' | 'address'> {
  /** Whether it left gracefully. */
  readonly hasLeft: boolean;
  readonly joinedAgoMs: number;
  readonly goneAgoMs: number;
}

/** A member, as another one sees it. */
export interface ReportedMember {
  readonly id: string;
  readonly name: string;
  /** Its gossip address, `ip:port`. */
  readonly address: string;
  readonly state: 'alive' | 'suspect';
  readonly meta: Readonly<Record<string, unknown>>;
}

/** A run of a job. */
export interface ReportedRun {
  readonly job: string;
  /** The id of the member that ran it. */
  readonly member: string;
  /** As in the job's history: `running`, `succeeded`, `failed` and so on. */
  readonly outcome: string;
  readonly dueUnixMs: number;
  readonly startedUnixMs: number;
  /** Undefined until it has ended. */
  readonly durationMs: number | undefined;
}

export function reportedMember(member: Member): ReportedMember {
  const { id, name, state, meta } = clusterMember(member);
  return { id, name, address: formatAddress(member.address), state, meta };
}

export function reportedRun(
  run: Pick<ReportedRun, 'job' | 'member' | 'outcome'> & {
    readonly due: Date;
    readonly startedAt: Date;
    readonly durationMs?: number;
  },
): ReportedRun {
  const { job, member, outcome, due, startedAt, durationMs } = run;
  return { job, member, outcome, dueUnixMs: +due, startedUnixMs: +startedAt, durationMs };
}

/** Reads a report from the wire, ignoring fields that later versions add. @throws {TypeError} if it is malformed */
export function parseReport(value: unknown): MemberReport {
  const report = fieldsOf(value);
  const status = fieldsOf(report.any('status'));
  return {
    id: report.string('id'),
    status: {
      ready: status.any('ready') === true,
      healthy: status.any('healthy') === true,
      members: status.number('members'),
      reasons: status
        .list('reasons')
        .map((reason) => ({ code: reason.string('code'), message: reason.string('message') })),
    },
    members: report.list('members').map((member) => ({
      id: member.string('id'),
      name: member.string('name'),
      address: member.string('address'),
      state: member.any('state') === 'alive' ? 'alive' : 'suspect',
      meta: recordOf(member.any('meta')),
    })),
    brokenLinks: report.list('brokenLinks').map((link) => ({
      member: link.string('member'),
      via: link.has('via') ? link.string('via') : undefined,
    })),
    jobs: report.list('jobs').map((run) => ({
      job: run.string('job'),
      member: run.string('member'),
      outcome: run.string('outcome'),
      dueUnixMs: run.number('dueUnixMs'),
      startedUnixMs: run.number('startedUnixMs'),
      durationMs: run.has('durationMs') ? run.number('durationMs') : undefined,
    })),
    maps: report.list('maps').map(mapOf),
    schedules: report.list('schedules').map((schedule) => ({
      job: schedule.string('job'),
      intervalMs: schedule.number('intervalMs'),
    })),
    shardedMaps: report.list('shardedMaps').map(mapOf),
    ...(report.has('history') && { history: historyOf(fieldsOf(report.any('history'))) }),
  };
}

function historyOf(history: Fields): NonNullable<MemberReport['history']> {
  return {
    upMs: history.number('upMs'),
    departures: history.list('departures').map((departure) => ({
      id: departure.string('id'),
      name: departure.string('name'),
      address: departure.string('address'),
      hasLeft: departure.any('hasLeft') === true,
      joinedAgoMs: departure.number('joinedAgoMs'),
      goneAgoMs: departure.number('goneAgoMs'),
    })),
  };
}

function mapOf(map: Fields): ReportedMap {
  return { name: map.string('name'), items: map.number('items'), bytes: map.number('bytes') };
}

interface Fields {
  any(name: string): unknown;
  has(name: string): boolean;
  string(name: string): string;
  number(name: string): number;
  list(name: string): readonly Fields[];
}

function fieldsOf(value: unknown): Fields {
  const record = recordOf(value);
  const checked = <T>(name: string, fits: (field: unknown) => field is T): T => {
    const field = record[name];
    if (fits(field)) return field;
    throw new TypeError(`the report is damaged: ${name} is missing or has the wrong type`);
  };
  return {
    any: (name) => record[name],
    has: (name) => (record[name] ?? undefined) !== undefined,
    string: (name) => checked(name, (field) => typeof field === 'string'),
    number: (name) => checked(name, (field): field is number => Number.isFinite(field)),
    list: (name) => checked(name, Array.isArray).map(fieldsOf),
  };
}

function recordOf(value: unknown): Readonly<Record<string, unknown>> {
  if (isRecord(value)) return value;
  throw new TypeError('the report is damaged: an object is missing');
}
