import type { PayloadChecks, PayloadCodecs } from '../consensus/protocol.ts';
import {
  finite,
  flag,
  integer,
  list,
  oneOf,
  optional,
  shape,
  text,
  tuple,
} from '../encoding/shape.ts';
import type { LockUpdate, Ticket } from './core/lock-table.ts';
import type { Intent, Refusal, Reply, Request } from './core/messages.ts';

/** The messages of the locks' consensus. The name holds the version of the protocol. */
export const CONSENSUS_TOPIC = '@ml/locks/1';
export const HANDSHAKE_TOPIC = '@ml/locks';
export const VERSION = 1;
/** What a member with a store gives as its version. Like any other version than {@link VERSION}, it keeps the member out of the group. */
export const STORE_VERSION = 0;

const OPERATIONS: readonly Ticket['operation'][] = ['wait', 'grant', 'drop'];
const INTENTS: readonly Intent['type'][] = ['acquire', 'try', 'declare', 'release'];
const REFUSALS: readonly Refusal['reason'][] = ['taken', 'full'];

interface WireUpdate {
  readonly operations: readonly (readonly [Ticket['operation'], string, string, number, number])[];
  readonly renewals: readonly (readonly [member: string, sequence: number])[];
  readonly epoch?: readonly [group: string, isRecovering: boolean];
}

interface WireRequest extends Omit<Request, 'intents'> {
  readonly intents: readonly (readonly [Intent['type'], name: string, id: number])[];
}

interface WireReply extends Omit<Reply, 'refusals'> {
  readonly refusals: readonly (readonly [Refusal['reason'], id: number])[];
}

export const PAYLOAD_CHECKS: PayloadChecks = {
  update: shape({
    operations: list(tuple(oneOf(OPERATIONS), text, text, integer, finite)),
    renewals: list(tuple(text, integer)),
    epoch: optional(tuple(text, flag)),
  }),
  request: shape({
    sequence: integer,
    leaseMs: finite,
    intents: list(tuple(oneOf(INTENTS), text, integer)),
    declaredIn: optional(text),
  }),
  reply: shape({ refusals: list(tuple(oneOf(REFUSALS), integer)), sequence: optional(integer) }),
};

export const PAYLOAD_CODECS: PayloadCodecs = {
  update: {
    encode: ({ operations, renewals, epoch }: LockUpdate): WireUpdate => ({
      operations: operations.map(({ operation, name, member, id, leaseMs }) => [
        operation,
        name,
        member,
        id,
        leaseMs,
      ]),
      renewals: renewals.map(({ member, sequence }) => [member, sequence]),
      ...(epoch && { epoch: [epoch.group, epoch.isRecovering] }),
    }),
    decode: ({ operations, renewals, epoch }: WireUpdate): LockUpdate => ({
      operations: operations.map(([operation, name, member, id, leaseMs]) => ({
        operation,
        name,
        member,
        id,
        leaseMs,
      })),
      renewals: renewals.map(([member, sequence]) => ({ member, sequence })),
      ...(epoch && { epoch: { group: epoch[0], isRecovering: epoch[1] } }),
    }),
  },
  request: {
    encode: ({ intents, ...rest }: Request): WireRequest => ({
      intents: intents.map(({ type, name, id }) => [type, name, id]),
      ...rest,
    }),
    decode: ({ intents, ...rest }: WireRequest): Request => ({
      intents: intents.map(([type, name, id]) => ({ type, name, id })),
      ...rest,
    }),
  },
  reply: {
    encode: ({ refusals, ...rest }: Reply): WireReply => ({
      refusals: refusals.map(({ reason, id }) => [reason, id]),
      ...rest,
    }),
    decode: ({ refusals, ...rest }: WireReply): Reply => ({
      refusals: refusals.map(([reason, id]) => ({ reason, id })),
      ...rest,
    }),
  },
};
