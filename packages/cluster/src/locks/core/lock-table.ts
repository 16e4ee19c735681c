/** A snapshot has to fit into one message of 16 MiB. */
const MAX_BYTES = 14 * 1024 * 1024;
/** Encoded size of a ticket without its two strings. A UTF-16 code unit takes up to three bytes. */
const TICKET_BYTES = 32;

export const OPERATIONS = ['wait', 'grant', 'drop'] as const;

/** A member's claim on a lock, with the last operation on it. */
export type Ticket = readonly [
  operation: (typeof OPERATIONS)[number],
  name: string,
  member: string,
  id: number,
  leaseMs: number,
];

/** The group that the table belongs to, and whether that still waits for members to declare their locks. */
export type Epoch = readonly [group: string, isRecovering: boolean];

/** An update of the table. A snapshot is the update of an empty table. */
export interface LockUpdate {
  /** Applied first. Another group empties the table. */
  readonly epoch?: Epoch;
  readonly operations: readonly Ticket[];
  /** The latest request that the leader has heard from each of these members. */
  readonly renewals: readonly (readonly [member: string, sequence: number])[];
}

interface Queue {
  holder: Ticket | undefined;
  /** In order of arrival. */
  readonly waiters: Set<Ticket>;
}

/** The holder and the waiters of each lock. A lock without either has no record. */
export class LockTable {
  readonly #queues = new Map<string, Queue>();
  readonly #byMember = new Map<string, Map<number, Ticket>>();
  #epoch: Epoch = ['', false];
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

  queue(name: string): Readonly<Queue> | undefined {
    return this.#queues.get(name);
  }

  setEpoch(epoch: Epoch): void {
    if (epoch[0] !== this.#epoch[0]) {
      this.#queues.clear();
      this.#byMember.clear();
      this.#bytes = 0;
    }
    this.#epoch = epoch;
  }

  put(ticket: Ticket): void {
    const [operation, name, member, id] = ticket;
    this.#remove(member, id);
    if (operation === 'drop') return;
    const queue = this.#queues.get(name) ?? { holder: undefined, waiters: new Set() };
    if (operation === 'grant') queue.holder = ticket;
    else queue.waiters.add(ticket);
    this.#queues.set(name, queue);
    this.#byMember.set(member, (this.#byMember.get(member) ?? new Map()).set(id, ticket));
    this.#bytes += bytesOf(ticket);
  }

  snapshot(): LockUpdate {
    const operations = [...this.#queues.values()].flatMap(({ holder, waiters }) =>
      holder === undefined ? [...waiters] : [holder, ...waiters],
    );
    return { epoch: this.#epoch, operations, renewals: [] };
  }

  #remove(member: string, id: number): void {
    const tickets = this.#byMember.get(member);
    const ticket = tickets?.get(id);
    const queue = ticket && this.#queues.get(ticket[1]);
    if (tickets === undefined || ticket === undefined) return;
    tickets.delete(id);
    if (tickets.size === 0) this.#byMember.delete(member);
    this.#bytes -= bytesOf(ticket);
    if (queue === undefined) return;
    if (queue.holder === ticket) queue.holder = undefined;
    else queue.waiters.delete(ticket);
    if (queue.holder === undefined && queue.waiters.size === 0) this.#queues.delete(ticket[1]);
  }
}

function bytesOf([, name, member]: Ticket): number {
  return TICKET_BYTES + 3 * name.length + member.length;
}
