import type { Consensus } from '../../consensus/core/consensus.ts';
import type { Time } from '../../consensus/core/context.ts';
import type { Proposal, Proposer, Round } from '../../consensus/core/document.ts';
import type { Epoch, LockTable, LockUpdate, Renewal, Ticket } from './lock-table.ts';
import type { Intent, Refusal, Reply, Request } from './messages.ts';

/** A holder aborts when its lease ends. The leader waits this much longer, for timers and for clock drift. */
const LEASE_MARGIN_MS = 1000;
/**
 * A log entry takes no further request once it has this many operations. This bounds the size of a message and the
 * length of an event-loop turn.
 */
const MAX_BATCH = 2000;
/**
 * An entry with more operations goes to all members at once instead of only to a majority, so that no member falls far
 * behind.
 */
const MAX_THRIFTY_BATCH = 16;

interface GrantsOptions {
  readonly consensus: Pick<Consensus, 'group' | 'time' | 'peers' | 'options'>;
  readonly table: LockTable;
  readonly leaseMs: number;
  readonly reply: (to: string, reply: Reply) => void;
  /** Called when the update has been applied to the table, and goes into the log entry `index`. */
  readonly onWritten: (update: LockUpdate, index: number) => void;
}

/** The leader's decisions about locks. */
export class LockGrants implements Proposer {
  readonly #options: GrantsOptions;
  readonly #table: LockTable;
  readonly #since: Time;
  readonly #inbox: { readonly from: string; readonly request: Request }[] = [];
  /** When each member last sent a request. A new leader starts every lease again. */
  readonly #renewedAt = new Map<string, Time>();
  /** The members that have told this new group which locks they hold from an earlier one. */
  readonly #declared = new Set<string>();
  /** Locks that may have a waiter and no holder. */
  readonly #vacant: Set<string>;
  #operations: Ticket[] = [];

  constructor(options: GrantsOptions) {
    this.#options = options;
    this.#table = options.table;
    this.#since = { ...options.consensus.time };
    this.#vacant = new Set(options.table.names);
  }

  /** Does nothing. Only a request renews a lease, because the holder counts its lease from when it sent one. */
  hear(): void {}

  receive(from: string, request: Request, isMember: boolean): void {
    if (isMember) this.#inbox.push({ from, request });
  }

  hasRequests(id?: string): boolean {
    return this.#inbox.some(({ from }) => id === undefined || from === id);
  }

  propose(round: Round): Proposal | undefined {
    const { consensus, onWritten } = this.#options;
    const before = this.#table.epoch;
    // The table that a new group has inherited may be stale. So the group empties it, and lets the holders declare
    // their locks again.
    const { group } = consensus;
    if (before.group !== group) this.#table.setEpoch({ group, isRecovering: true });
    const renewals = new Map<string, Renewal>();
    // A leader that cannot grant drops all requests, and so renews no lease. The members repeat their requests.
    if (!round.mayGrant) this.#inbox.length = 0;
    while (this.#operations.length < MAX_BATCH) {
      const next = this.#inbox.shift();
      if (next === undefined) break;
      this.#take(next.from, next.request, round);
      renewals.set(next.from, { member: next.from, sequence: next.request.sequence });
    }
    if (round.isReview) this.#expire();
    if (this.#table.epoch.isRecovering && this.#hasRecovered(round))
      this.#table.setEpoch({ group, isRecovering: false });
    if (round.mayGrant && !this.#table.epoch.isRecovering) this.#promote();

    const operations = this.#operations;
    const epoch: Epoch | undefined = this.#table.epoch === before ? undefined : this.#table.epoch;
    if (operations.length + renewals.size === 0 && epoch === undefined) return undefined;
    this.#operations = [];
    const update: LockUpdate = {
      operations,
      renewals: [...renewals.values()],
      ...(epoch && { epoch }),
    };
    onWritten(update, round.index);
    // A member reads only its own tickets and renewals, and the epoch.
    if (epoch !== undefined || operations.length > MAX_THRIFTY_BATCH)
      return { update, isAwaited: true };
    const awaitedBy = new Set([...renewals.keys(), ...operations.map(({ member }) => member)]);
    return { update, isAwaited: true, awaitedBy };
  }

  #take(from: string, { sequence, intents, leaseMs, declaredIn }: Request, round: Round): void {
    this.#renewedAt.set(from, { ...this.#options.consensus.time });
    if (this.#table.leaseOf(from) !== leaseMs) {
      // A later leader takes the length of the lease from the tickets.
      for (const ticket of this.#table.byMember.get(from)?.values() ?? [])
        this.#write({ ...ticket, leaseMs });
    }
    const refusals: Refusal[] = [];
    for (const intent of intents) {
      const reason = this.#decide(from, intent, leaseMs, round);
      if (reason !== undefined) refusals.push({ reason, id: intent.id });
    }
    if (refusals.length > 0) this.#options.reply(from, { refusals, sequence });
    if (declaredIn === this.#table.epoch.group) this.#declared.add(from);
  }

  /** Writes an operation, refuses, or leaves the intent unanswered, in which case the member repeats it. */
  #decide(
    from: string,
    { type, name, id }: Intent,
    leaseMs: number,
    round: Round,
  ): Refusal['reason'] | undefined {
    const table = this.#table;
    const { isRecovering } = table.epoch;
    const known = table.ticket(from, id);
    // The drop answers a release, so it is written even if there is nothing to drop.
    if (type === 'release')
      this.#drop(known ?? { operation: 'drop', name, member: from, id, leaseMs });
    if (type === 'release' || known !== undefined) return undefined;
    const queue = table.queue(name);
    if (type === 'declare') {
      // After the recovery, the lock may have had another holder.
      if (!isRecovering || queue?.holder !== undefined) return 'taken';
    } else {
      // A holder from an earlier group may not have declared this lock yet.
      if (isRecovering || round.isLeaving(from)) return undefined;
      if (queue !== undefined && type === 'try') return 'taken';
      if (table.isFull) return 'full';
    }
    const operation = type === 'declare' || queue === undefined ? 'grant' : 'wait';
    this.#write({ operation, name, member: from, id, leaseMs });
    return undefined;
  }

  /** Drops the tickets of members that are dead, or whose lease has ended. */
  #expire(): void {
    const { time, peers, options } = this.#options.consensus;
    for (const [member, tickets] of this.#table.byMember) {
      const leaseMs = this.#table.leaseOf(member);
      // A busy member's renewal may be delayed, so its lease runs by `Time.now`, which slows under load. A member that
      // gossip has removed sends no renewal, so its lease runs in real time.
      const isLive = member === options.id || peers.peers.some(({ id }) => id === member);
      const clock = isLive ? 'now' : 'monotonicMs';
      const silentMs = time[clock] - (this.#renewedAt.get(member) ?? this.#since)[clock];
      if (silentMs <= leaseMs + LEASE_MARGIN_MS && !peers.isDead(member)) continue;
      for (const ticket of tickets.values()) this.#drop(ticket);
    }
    for (const member of this.#renewedAt.keys()) {
      if (!this.#table.byMember.has(member)) this.#renewedAt.delete(member);
    }
  }

  /** Whether no holder from an earlier group can be unknown: all have declared their locks, or their leases have ended. */
  #hasRecovered({ configuration, mayGrant }: Round): boolean {
    const { consensus, leaseMs } = this.#options;
    const { members, outsiders } = configuration;
    if (!mayGrant) return false;
    if (consensus.time.now - this.#since.now > leaseMs + LEASE_MARGIN_MS) return true;
    const haveDeclared = members.every(({ id }) => this.#declared.has(id));
    return haveDeclared && consensus.peers.outsiders(outsiders, members).length === 0;
  }

  #promote(): void {
    for (const name of this.#vacant) {
      const { holder, waiters = [] } = this.#table.queue(name) ?? {};
      const [next] = waiters;
      if (holder === undefined && next !== undefined) this.#write(withOperation('grant', next));
    }
    this.#vacant.clear();
  }

  #drop(ticket: Ticket): void {
    this.#write(withOperation('drop', ticket));
    if (ticket.operation === 'grant') this.#vacant.add(ticket.name);
  }

  #write(ticket: Ticket): void {
    this.#table.put(ticket);
    this.#operations.push(ticket);
  }
}

function withOperation(
  operation: Ticket['operation'],
  { name, member, id, leaseMs }: Ticket,
): Ticket {
  return { operation, name, member, id, leaseMs };
}
