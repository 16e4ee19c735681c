import { isRecord } from '@ml/runtime';
import { type Change, type Position, type Snapshot, STAGES, type Stage } from './document.ts';
import {
  type Claim,
  FINAL_STATES,
  OPEN_STATES,
  OUTCOMES,
  REFUSALS,
  type Refusal,
  type Report,
  type RunId,
} from './run.ts';

/** Messages within a group. Each travels with the sender's group, term and life. */
export type GroupBody =
  /** From a leader to processes that are not its members. */
  | { readonly type: 'beacon'; readonly stage: Stage; readonly parent: string }
  /** Asks for a seat. `past` is the document of the group that the sender has given up. */
  | { readonly type: 'join'; readonly address: string; readonly past?: Snapshot }
  /** Takes a document from `base` to `version`. Without a change it is a heartbeat. */
  | {
      readonly type: 'append';
      readonly base: Position;
      readonly version: number;
      readonly change?: Change;
      /** Runs up to this version may start. */
      readonly settled: number;
      /** Members whose leases this message does not renew. */
      readonly late: readonly string[];
      /** It is not acknowledged. */
      readonly isOneWay?: boolean;
    }
  /** Runs up to this version may start. Unlike a heartbeat, it is not acknowledged. */
  | { readonly type: 'settled'; readonly version: number }
  | { readonly type: 'snapshot'; readonly snapshot: Snapshot }
  /** The version that the sender holds in this term, or -1. One that `canRest` waits longer for heartbeats. */
  | { readonly type: 'ack'; readonly version: number; readonly canRest?: boolean }
  /** Asks for a vote. A trial is Raft's pre-vote, and binds nobody. */
  | { readonly type: 'poll'; readonly isTrial: boolean; readonly position: Position }
  | { readonly type: 'vote'; readonly isTrial: boolean }
  /** From a leader that leaves: campaign now. */
  | { readonly type: 'handover' }
  | {
      readonly type: 'request';
      readonly claims: readonly Claim[];
      readonly reports: readonly Report[];
    }
  | { readonly type: 'refusal'; readonly reason: Refusal; readonly runs: readonly RunId[] }
  | { readonly type: 'leave' }
  /** The removal of a member that leaves is committed. */
  | { readonly type: 'release' };

export type GroupMessage = GroupBody & {
  readonly group: string;
  readonly term: number;
  readonly life: number;
};

export type Message =
  | GroupMessage
  /** The sender has no leader. */
  | { readonly type: 'seek'; readonly life: number; readonly hasDocument: boolean }
  /** The sender has stopped for good. */
  | { readonly type: 'bye' }
  /** An operator vouches that no process runs under these ids or addresses. */
  | { readonly type: 'forget'; readonly names: readonly string[] };

export type MessageOf<Type extends Message['type']> = Extract<Message, { type: Type }>;

export const MAX_JOB_LENGTH = 1024;

type Check = (value: unknown) => boolean;

const flag: Check = (value) => typeof value === 'boolean';
const integer: Check = Number.isSafeInteger;
const finite: Check = Number.isFinite;
const text: Check = (value) => typeof value === 'string' && value.length <= MAX_JOB_LENGTH;

function oneOf(values: readonly unknown[]): Check {
  return (value) => values.includes(value);
}

function list(item: Check): Check {
  return (value) => Array.isArray(value) && value.every(item);
}

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

function shape(fields: Readonly<Record<string, Check>>): Check {
  const checks = Object.entries(fields);
  return (value) => isRecord(value) && checks.every(([name, check]) => check(value[name]));
}

const runId = { job: text, at: integer };
const terms = { atMostOnce: flag, maxAttempts: integer, leaseMs: finite };
const run = shape({
  ...runId,
  ...terms,
  state: oneOf([...OPEN_STATES, ...FINAL_STATES]),
  runner: text,
  attempt: integer,
  startedAt: finite,
  endedAt: finite,
});
const seat = { id: text, life: integer, address: text, listed: flag };
const roll = shape({
  stage: oneOf(STAGES),
  parent: text,
  members: list(shape({ ...seat, voter: flag })),
  unproven: list(shape({ ...seat, writtenOff: flag })),
  established: flag,
  provenFrom: finite,
});
const position = { term: integer, version: integer };
const table = { runs: list(run), pruned: list(shape(runId)), floor: integer };
const snapshot = shape({ ...position, ...table, roll });
const header = { group: text, term: integer, life: integer };

const CHECKS: Readonly<Record<Message['type'], Check>> = {
  beacon: shape({ ...header, stage: oneOf(STAGES), parent: text }),
  join: shape({ ...header, address: text, past: optional(snapshot) }),
  append: shape({
    ...header,
    base: shape(position),
    version: integer,
    change: optional(shape({ ...table, roll: optional(roll) })),
    settled: integer,
    late: list(text),
    isOneWay: optional(flag),
  }),
  settled: shape({ ...header, version: integer }),
  snapshot: shape({ ...header, snapshot }),
  ack: shape({ ...header, version: integer, canRest: optional(flag) }),
  poll: shape({ ...header, isTrial: flag, position: shape(position) }),
  vote: shape({ ...header, isTrial: flag }),
  handover: shape(header),
  request: shape({
    ...header,
    claims: list(shape({ ...runId, ...terms, noOverlap: flag })),
    reports: list(
      shape({ ...runId, attempt: integer, outcome: oneOf(OUTCOMES), startedAt: optional(finite) }),
    ),
  }),
  refusal: shape({ ...header, reason: oneOf(REFUSALS), runs: list(shape(runId)) }),
  leave: shape(header),
  release: shape(header),
  seek: shape({ life: integer, hasDocument: flag }),
  bye: shape({}),
  forget: shape({ names: list(text) }),
};

/** Checks what another process has sent. Unknown fields are allowed, for later releases. */
export function isMessage(data: unknown): data is Message {
  if (!isRecord(data)) return false;
  const { type } = data;
  if (typeof type !== 'string' || !Object.hasOwn(CHECKS, type)) return false;
  return CHECKS[type as Message['type']](data);
}
