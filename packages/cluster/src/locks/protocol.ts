import type { PayloadChecks } from '../consensus/protocol.ts';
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
import { OPERATIONS } from './core/lock-table.ts';
import { INTENTS, REFUSALS } from './core/messages.ts';

/** The messages of the locks' consensus. The name holds the version of the protocol. */
export const CONSENSUS_TOPIC = '@ml/locks/1';
export const HANDSHAKE_TOPIC = '@ml/locks';
export const VERSION = 1;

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
  reply: shape({ refusals: list(tuple(oneOf(REFUSALS), integer)) }),
};
