/** A write as the reference model knows it. `value` is undefined for a delete. */
interface Write {
  readonly value: number | undefined;
  acknowledgedAt: number;
}

/** What a map may hold, from the order of its writes and their acknowledgements. Knows nothing of members or databases. */
export class Ledger {
  #writes = new Map<string, Write[]>();

  get keys(): readonly string[] {
    return [...this.#writes.keys()];
  }

  write(key: string, value: number | undefined): Write {
    const write = { value, acknowledgedAt: Number.POSITIVE_INFINITY };
    this.#writes.set(key, [...(this.#writes.get(key) ?? []), write]);
    return write;
  }

  /** The map was in memory only, and all members have stopped. Its values may be gone, but none may return. */
  mayBeLost(): void {
    for (const key of this.keys) this.write(key, undefined);
  }

  /** Returns what undoes the writes from now on. */
  backUp(): () => void {
    const writes = structuredClone(this.#writes);
    return () => {
      this.#writes = writes;
    };
  }

  /** What is wrong with the entries of a read that has to reflect the writes that were acknowledged up to a time. */
  judge(entries: ReadonlyMap<string, unknown>, time: number): string[] {
    return [...new Set([...this.keys, ...entries.keys()])].flatMap((key) => {
      const writes = this.#writes.get(key) ?? [];
      const last = writes.findLastIndex(({ acknowledgedAt }) => acknowledgedAt <= time);
      const allowed = writes.slice(Math.max(0, last)).map(({ value }) => value);
      if (last < 0) allowed.push(undefined);
      return allowed.includes(entries.get(key) as number)
        ? []
        : [`${key} is ${entries.get(key)}, not ${allowed.map(String).join(' or ')}`];
    });
  }
}
