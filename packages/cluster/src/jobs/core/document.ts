import { RunTable, type TableChange } from './run-table.ts';

/** A process in the document. */
export interface Seat {
  /** The member id. Empty for an address from discovery at which no process is known. */
  readonly id: string;
  /**
   * How often the process has changed groups. It forgets its vote each time, so it never takes an earlier seat again.
   */
  readonly life: number;
  readonly address: string;
  /** Whether discovery has ever listed the address. */
  readonly listed: boolean;
}

export interface Member extends Seat {
  readonly voter: boolean;
}

export interface Absentee extends Seat {
  /** The group went on without it once, so later recoveries need not outnumber it again. */
  readonly writtenOff: boolean;
}

/**
 * - `forming`: starts nothing until its members outnumber the missing.
 * - `running`: starts runs, except those of `atMostOnce` jobs.
 * - `proven`: no other group can start `atMostOnce` runs, so this one does.
 */
export const STAGES = ['forming', 'running', 'proven'] as const;
export type Stage = (typeof STAGES)[number];

/** The part of the document that describes the group. It is small, and replicated whole when it changes. */
export interface Roll {
  readonly stage: Stage;
  /** The group that this one replaces. Empty at a cold start. */
  readonly parent: string;
  readonly members: readonly Member[];
  /** Processes that are presumed gone, but could be running jobs in another group. */
  readonly unproven: readonly Absentee[];
  /** Whether this group or an ancestor has had enough members for `atMostOnce` jobs. */
  readonly established: boolean;
  /** `atMostOnce` runs that are due earlier could have started in another group. Unix milliseconds. */
  readonly provenFrom: number;
}

/** Orders the versions of a document, as term and index order the entries of a Raft log. */
export interface Position {
  readonly term: number;
  readonly version: number;
}

export interface Change extends TableChange {
  readonly roll?: Roll;
}

export interface Snapshot extends Position, TableChange {
  readonly roll: Roll;
}

/** The state that a group replicates. */
export interface Document {
  readonly group: string;
  position: Position;
  roll: Roll;
  readonly table: RunTable;
}

export function snapshotOf({ position, roll, table }: Document): Snapshot {
  return { ...position, roll, ...table.snapshot() };
}

export function restore(group: string, snapshot: Snapshot): Document {
  const { term, version, roll } = snapshot;
  const table = new RunTable();
  table.apply(snapshot);
  return { group, position: { term, version }, roll, table };
}

/** Negative if `a` is older than `b`. */
export function compare(a: Position, b: Position): number {
  return a.term - b.term || a.version - b.version;
}

export function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** Whether more than half of the voters agree. */
export function isQuorum(members: readonly Member[], agrees: (voter: Member) => boolean): boolean {
  const voters = members.filter(({ voter }) => voter);
  return voters.filter(agrees).length >= majority(voters.length);
}

/** Everyone whom a successor of this group has to account for. */
export function legacyOf({ members, unproven }: Roll): Absentee[] {
  return [...members.map(({ voter: _, ...seat }) => ({ ...seat, writtenOff: false })), ...unproven];
}

/** Whether the group may start an `atMostOnce` run that is due at this time. */
export function isProven({ stage, provenFrom }: Roll, at: number): boolean {
  return stage === 'proven' && at >= provenFrom;
}
