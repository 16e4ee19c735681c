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
import { FINAL_STATES, OPEN_STATES, OUTCOMES, REFUSALS } from './core/run.ts';

/** The messages of the jobs' consensus. The name holds the version of the protocol. */
export const CONSENSUS_TOPIC = '@ml/jobs/1';
/** The handshake, in which members say how they decide on runs. */
export const HANDSHAKE_TOPIC = '@ml/once';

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

export const PAYLOAD_CHECKS: PayloadChecks = {
  update: shape({
    runs: list(run),
    pruned: list(shape({ ...runId, from: optional(integer) })),
    floor: integer,
    floors: optional(list(tuple(integer, integer))),
  }),
  request: shape({
    claims: list(shape({ ...runId, ...terms, noOverlap: flag })),
    reports: list(
      shape({ ...runId, attempt: integer, outcome: oneOf(OUTCOMES), startedAt: optional(finite) }),
    ),
  }),
  reply: shape({ reason: oneOf(REFUSALS), runs: list(shape(runId)) }),
};
