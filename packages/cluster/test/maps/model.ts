/** A write as the reference model knows it. */
export interface Write {
  /** Its place in the order of all writes, and the value that it stores. */
  readonly number: number;
  readonly type: 'set' | 'expiring' | 'delete';
  /** Sets of hosts, each of which has a member that holds the write. Without any, the write may be lost. */
  holders: (readonly string[])[];
}

/** What a map must hold, from the true order of the writes and who is known to hold each. Knows nothing of replication. */
export class Model {
  readonly #writes = new Map<string, Write[]>();
  #count = 0;

  get keys(): readonly string[] {
    return [...this.#writes.keys()];
  }

  write(key: string, type: Write['type'], host: string): Write {
    this.#count += 1;
    const write: Write = { number: this.#count, type, holders: [[host]] };
    this.#writes.set(key, [...(this.#writes.get(key) ?? []), write]);
    return write;
  }

  /** These members have had the time to exchange the writes up to this number. */
  converged(hosts: readonly string[], upTo: number): void {
    for (const write of this.#all()) {
      if (write.number <= upTo && write.holders.length > 0)
        write.holders = hosts.map((host) => [host]);
    }
  }

  crashed(host: string): void {
    for (const write of this.#all()) {
      write.holders = write.holders.filter((hosts) => !hosts.includes(host));
    }
  }

  /** One of `heirs` has taken over what the member held. */
  left(host: string, heirs: readonly string[]): void {
    const inherit = (hosts: readonly string[]) =>
      hosts.includes(host) ? [...new Set([...hosts, ...heirs])].filter((at) => at !== host) : hosts;
    for (const write of this.#all()) write.holders = write.holders.map(inherit);
  }

  /** The number of the last write of a key that cannot be lost, of those up to `upTo`; 0 if there is none. */
  lastSafe(key: string, upTo: number = this.#count): number {
    const isSafe = ({ number, holders }: Write) => number <= upTo && holders.length > 0;
    return this.#writes.get(key)?.findLast(isSafe)?.number ?? 0;
  }

  /** Whether a read may give this value once write number `floor` has taken effect. */
  allows(key: string, value: unknown, floor: number): boolean {
    if (value === undefined && floor === 0) return true;
    return (this.#writes.get(key) ?? []).some(
      ({ number, type }) =>
        number >= floor && (value === undefined ? type !== 'set' : value === number),
    );
  }

  #all(): Write[] {
    return [...this.#writes.values()].flat();
  }
}
