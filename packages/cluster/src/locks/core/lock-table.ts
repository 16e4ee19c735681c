/** A snapshot has to fit into one message of 16 MiB. */
const MAX_BYTES = 14 * 1024 * 1024;
/** Encoded size of a ticket without its two strings. A UTF-16 code unit takes up to three bytes. */
const TICKET_BYTES = 32;

/** A member's claim on a lock, with the last operation on it. */
export interface Ticket {
  readonly operation: 'wait' | 'grant' | 'drop';
  readonly name: string;
  readonly member: string;
  readonly id: number;
  /**
   * The length of the member's lease. It is normally the same in all its tickets, but can differ in the state of a
   * long-running group.
   */
  leaseMs: number;
}

export interface Epoch {
  /** The group that the table belongs to. */
  readonly group: string;
  /** Whether the group still waits for members to declare the locks that they hold from an earlier group. */
  readonly isRecovering: boolean;
}

/** The latest request that the leader has heard from a member. */
export interface Renewal {
  readonly member: string;
  readonly sequence: number;
}

/** An update of the table. A snapshot is the update of an empty table. */
export interface LockUpdate {
  /** Applied before the operations. An epoch of another group empties the table. */
  readonly epoch?: Epoch;
  readonly operations: readonly Ticket[];
  readonly renewals: readonly Renewal[];
}

interface Queue {
  holder: Ticket | undefined;
  /**
   * The waiters, in order of arrival. The set is made on demand: most locks never have a waiter, and empty sets would
   * take most of the table's memory.
   */
  waiters: Set<Ticket> | undefined;
}

/** The holder and the waiters of each lock. A lock without either has no record. */
export class LockTable {
  readonly #queues = new Map<string, Queue>();
  readonly #byMember = new Map<string, Map<number, Ticket>>();
  #epoch: Epoch = { group: '', isRecovering: false };
  #bytes = 0;

  get epoch(): Epoch {
    return this.#epoch;
  }

  get isFull(): boolean {
    return this.#bytes >= MAX_BYTES;
  }

  /** The tickets of each member that has any, by id. */
  get byMember(): ReadonlyMap<string, ReadonlyMap<number, Ticket>> {
    return this.#byMember;
  }

  get names(): Iterable<string> {
    return this.#queues.keys();
  }

  ticket(member: string, id: number): Ticket | undefined {
    return this.#byMember.get(member)?.get(id);
  }

  /** The lease that a member has asked for. 0 if it has no ticket. */
  leaseOf(member: string): number {
    const [first] = this.#byMember.get(member)?.values() ?? [];
    return first?.leaseMs ?? 0;
  }

  queue(name: string): Readonly<Queue> | undefined {
    return this.#queues.get(name);
  }

  setEpoch(epoch: Epoch): void {
    if (epoch.group !== this.#epoch.group) {
      this.#queues.clear();
      this.#byMember.clear();
      this.#bytes = 0;
    }
    this.#epoch = epoch;
  }

  put(ticket: Ticket): void {
    const { operation, name, member, id } = ticket;
    const known = this.ticket(member, id);
    if (known?.operation === operation) {
      // In place, or a waiter would lose its turn.
      known.leaseMs = ticket.leaseMs;
      return;
    }
    this.#remove(member, id);
    if (operation === 'drop') return;
    const queue = this.#queues.get(name) ?? { holder: undefined, waiters: undefined };
    if (operation === 'grant') queue.holder = ticket;
    else queue.waiters = (queue.waiters ?? new Set()).add(ticket);
    this.#queues.set(name, queue);
    this.#byMember.set(member, (this.#byMember.get(member) ?? new Map()).set(id, ticket));
    this.#bytes += bytesOf(ticket);
  }

  snapshot(): LockUpdate {
    const operations: Ticket[] = [];
    for (const { holder, waiters } of this.#queues.values()) {
      if (holder !== undefined) operations.push(holder);
      if (waiters !== undefined) for (const waiter of waiters) operations.push(waiter);
    }
    return { epoch: this.#epoch, operations, renewals: [] };
  }

  #remove(member: string, id: number): void {
    const tickets = this.#byMember.get(member);
    const ticket = tickets?.get(id);
    const queue = ticket && this.#queues.get(ticket.name);
    if (tickets === undefined || ticket === undefined) return;
    tickets.delete(id);
    if (tickets.size === 0) this.#byMember.delete(member);
    this.#bytes -= bytesOf(ticket);
    if (queue === undefined) return;
    if (queue.holder === ticket) queue.holder = undefined;
    else queue.waiters?.delete(ticket);
    if (queue.holder === undefined && !queue.waiters?.size) this.#queues.delete(ticket.name);
  }
}

function bytesOf({ name, member }: Ticket): number {
  return TICKET_BYTES + 3 * name.length + member.length;
}
