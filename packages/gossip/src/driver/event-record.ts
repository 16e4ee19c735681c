import type { Logger } from '@ml/runtime';
import { assertNever, type LimitedLog } from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import type { MemberEvent } from '../events.ts';
import type { GossipMetrics } from '../metrics.ts';

/** Where events are recorded. */
export interface EventRecord {
  /** Name of this member. */
  readonly self: string;
  readonly log: Logger;
  /** For events that other members can cause without end. */
  readonly limitedLog: LimitedLog;
  readonly metrics: GossipMetrics;
}

/**
 * Writes an event to the log and the metrics. The field `event` of the log line is the type of the event. Programs that
 * read logs should use it, because the messages may change.
 */
export function recordEvent(event: MemberEvent, record: EventRecord): void {
  const { self, log, limitedLog, metrics } = record;
  switch (event.type) {
    case 'joined':
    case 'updated':
    case 'dropped':
      return;
    case 'suspected': {
      const { type, member, by, reason, confirmationsWanted } = event;
      metrics.suspectMessages.inc();
      log.debug(
        {
          event: type,
          member: member.name,
          from: by,
          reason,
          confirmations: 0,
          confirmationsWanted,
        },
        'member suspected',
      );
      return;
    }
    case 'confirmed': {
      const { type, member, by, confirmations, confirmationsWanted } = event;
      log.debug(
        { event: type, member: member.name, from: by, confirmations, confirmationsWanted },
        'suspicion confirmed by another member',
      );
      return;
    }
    case 'refuted':
      log.debug({ event: event.type, member: event.member.name }, 'member refuted the suspicion');
      return;
    case 'died':
      recordDeath(event, record);
      return;
    case 'left':
      metrics.deadMessages.inc();
      if (event.member.name === self) return;
      log.debug({ event: event.type, member: event.member.name }, 'member left');
      return;
    case 'reclaimed': {
      const { type, member, previous } = event;
      log.info(
        {
          event: type,
          member: member.name,
          address: formatAddress(member.address),
          previous: formatAddress(previous.address),
        },
        'member took over the name of one that is gone',
      );
      return;
    }
    case 'conflicted': {
      const { type, existing, other } = event;
      metrics.conflicts.inc();
      limitedLog.error(
        { event: type, member: existing.name, existing: existing.address, other: other.address },
        'two members use the same name: ignoring the second one',
      );
      return;
    }
    case 'accused': {
      const { by, claim, incarnation } = event.accusation;
      const fields = { event: event.type, from: by, claim, incarnation };
      // A suspicion is only logged as info: a late ack is enough to cause one, and refuting it is routine. A death is a
      // warning, because other members have acted on it.
      if (claim === 'dead') {
        limitedLog.warn(
          fields,
          'this member was declared dead, and rejoins: it was restarted or partitioned, or its event loop was blocked',
        );
      } else {
        limitedLog.info(fields, 'refuted a suspicion or a stale record of this member');
      }
      return;
    }
    case 'unreachable': {
      const address = formatAddress(event.member.address);
      limitedLog.warn(
        { event: event.type, address, ...(event.holder && { holder: event.holder }) },
        event.holder
          ? 'another member answers at the address that this node advertises: give each member its own'
          : 'no other member can reach this node at the address that it advertises: check that address and firewalls',
      );
      return;
    }
    default:
      assertNever(event);
  }
}

function recordDeath(
  event: Extract<MemberEvent, { type: 'died' }>,
  { self, log, metrics }: EventRecord,
): void {
  const { type, member, by, suspectMs, confirmations, confirmationsWanted } = event;
  metrics.deadMessages.inc();
  if (by === self) {
    log.info({ event: type, member: member.name }, 'member declared dead: its process has ended');
    return;
  }
  if (by !== undefined) {
    log.debug(
      { event: type, member: member.name, from: by },
      'member declared dead by another member',
    );
    return;
  }
  if (confirmations < confirmationsWanted) metrics.degradedTimeouts.inc();
  log.info(
    {
      event: type,
      member: member.name,
      confirmations,
      confirmationsWanted,
      suspectMs: Math.round(suspectMs),
    },
    'member declared dead: it did not refute the suspicion in time',
  );
}
