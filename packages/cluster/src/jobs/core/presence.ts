import { Owners } from '../../members/rendezvous.ts';

/**
 * A member counts as gone when it has not been there for this long, in milliseconds. After a pause of this process, its
 * timers run before it reads what the others have said meanwhile. So it waits a little before it acts on a loss.
 */
const GRACE_MS = 700;
const FORGET_MS = 600_000;

/** Which members of the cluster are there, and which of them run jobs. */
export class Presence {
  readonly #self: string;
  #members: readonly string[] = [];
  /** Members that have sent a message about jobs. Others are in the cluster for something else. */
  readonly #heard = new Set<string>();
  /** Since when members are not there. */
  readonly #missing = new Map<string, number>();

  constructor(self: string) {
    this.#self = self;
  }

  /** Ids of all living members. */
  get members(): readonly string[] {
    return this.#members;
  }

  /** Ids of the living members that run jobs, this one included. */
  get workers(): readonly string[] {
    return this.#members.filter((id) => id === this.#self || this.#heard.has(id));
  }

  /** Takes the ids of all living members. Returns those that were not there before. */
  update(members: readonly string[], now: number): readonly string[] {
    const before = this.#members;
    this.#members = members;
    for (const id of before) if (!members.includes(id)) this.#missing.set(id, now);
    for (const id of members) this.#missing.delete(id);
    return members.filter((id) => !before.includes(id));
  }

  /** A member has sent a message. False if that was not the first one. */
  hear(id: string): boolean {
    const isFirst = !this.#heard.has(id);
    this.#heard.add(id);
    return isFirst;
  }

  /** How many others come before this member for a job. All members that know each other agree on the order. */
  rank(job: string): number {
    const workers = new Owners(this.workers.map((id) => ({ id })));
    return workers.inOrder(job).findIndex(({ id }) => id === this.#self);
  }

  isLiving(id: string): boolean {
    return this.#members.includes(id);
  }

  /**
   * Counts for how long a member has been missing, in milliseconds. For a member that was never there, the first call starts
   * the count: the cluster may not know it yet.
   */
  countMissingMs(id: string, now: number): number {
    if (this.isLiving(id)) return 0;
    const since = this.#missing.get(id) ?? now;
    this.#missing.set(id, since);
    return now - since;
  }

  isGone(id: string, now: number): boolean {
    return this.countMissingMs(id, now) >= GRACE_MS;
  }

  /** Forgets members that went away long ago. */
  expire(now: number): void {
    for (const [id, since] of this.#missing) {
      if (since + FORGET_MS < now) {
        this.#missing.delete(id);
        this.#heard.delete(id);
      }
    }
  }
}
