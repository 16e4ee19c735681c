import { checkKey } from '../arguments.ts';
import type { MapReplica } from './replica.ts';

/**
 * A map whose reads see every committed write of any member. Its reads are synchronous, so first await
 * `MapReplica.leasing()`, if that returns a promise.
 */
export class LeasedMap<T> {
  readonly #replica: MapReplica;
  readonly #name: string;

  constructor(replica: MapReplica, name: string) {
    this.#replica = replica;
    this.#name = name;
    replica.useLeases();
  }

  has(key: string): boolean {
    return this.#jsonOf(key) !== undefined;
  }

  get(key: string): T | undefined {
    const json = this.#jsonOf(key);
    return json === undefined ? undefined : JSON.parse(json);
  }

  /** 0 if the key has no value. */
  leftMs(key: string): number {
    return this.#replica.leftMs(this.#name, key);
  }

  keys(): string[] {
    return Array.from(this.#replica.entries(this.#name), ([key]) => key);
  }

  /** Writes at once, and resolves when that is committed. @throws {MapValueError} @throws {MapLimitError} */
  set(key: string, json: string, ttlMs: number): Promise<unknown> {
    checkKey(key);
    this.#replica.set({ map: this.#name, key }, json, Math.ceil(ttlMs));
    return this.#replica.committed(this.#name, key);
  }

  /** As {@link set} with the value `true`, for the record of a delete. See `MapReplica.mark`. */
  mark(key: string, ttlMs: number): Promise<unknown> {
    this.#replica.mark({ map: this.#name, key }, Math.ceil(ttlMs));
    return this.#replica.committed(this.#name, key);
  }

  /** As {@link set}. */
  delete(key: string): Promise<unknown> {
    checkKey(key);
    this.#replica.delete({ map: this.#name, key });
    return this.#replica.committed(this.#name, key);
  }

  /**
   * Commits this member's current value of a key, even if another member wrote it. Undefined if the key has no value.
   */
  recommit(key: string): Promise<unknown> | undefined {
    if (!this.has(key)) return undefined;
    this.touch(key, this.leftMs(key));
    return this.#replica.committed(this.#name, key);
  }

  /** Needs no lease, because a touch loses to every write that this member has missed. */
  touch(key: string, ttlMs: number): void {
    this.#replica.touch(this.#name, key, Math.ceil(ttlMs));
  }

  #jsonOf(key: string): string | undefined {
    checkKey(key);
    return this.#replica.get(this.#name, key);
  }
}
