import type { InstanceDesc } from '../model/instance.ts';
import { lookUpKey } from './lookup.ts';
import type { Operation } from './operation.ts';
import type { ReplicationSet } from './replication-set.ts';
import type { RingView } from './view.ts';

/** The result of `ring.getInto()`. @deprecated Use `ring.get()`. */
export class ReplicaBuffer {
  count = 0;
  maxErrors = 0;
  /** All instances of the ring. The first `count` of `positions` index into them. */
  instances: readonly InstanceDesc[] = [];
  positions: Uint32Array = new Uint32Array(8);

  at(i: number): InstanceDesc | undefined {
    return i < this.count ? this.instances[this.positions[i] ?? 0] : undefined;
  }

  fill(view: RingView, key: number, operation: Operation, nowUnixMs: number): number {
    this.count = 0;
    this.instances = view.instances;
    const { instances, maxErrors } = lookUpKey(view, { key, operation, nowUnixMs });
    if (this.positions.length < instances.length)
      this.positions = new Uint32Array(instances.length);
    for (const { id } of instances) this.positions[this.count++] = view.desc.positionOf(id);
    this.maxErrors = maxErrors;
    return this.count;
  }
}

/** @deprecated Use `ring.get()` for each key. */
export interface BatchLookup {
  readonly keys: ArrayLike<number>;
  readonly operation: Operation;
  readonly nowUnixMs: number;
}

/** The result of `ring.getBatch()`. @deprecated Use `ring.get()` for each key. */
export class KeyBatch {
  #view: RingView | undefined;
  #sets: readonly ReplicationSet[] = [];

  get size(): number {
    return this.#sets.length;
  }

  get instances(): readonly InstanceDesc[] {
    return this.#view?.instances ?? [];
  }

  fill(view: RingView, { keys, operation, nowUnixMs }: BatchLookup): void {
    this.#view = view;
    // A lookup that throws leaves the batch empty.
    this.#sets = [];
    this.#sets = Array.from(keys, (key) => lookUpKey(view, { key, operation, nowUnixMs }));
  }

  count(i: number): number {
    return this.get(i).instances.length;
  }

  maxErrors(i: number): number {
    return this.get(i).maxErrors;
  }

  /** The index in `instances` of replica `k` of key `i`. */
  position(i: number, k: number): number {
    return this.#view?.desc.positionOf(this.get(i).instances[k]?.id ?? '') ?? -1;
  }

  get(i: number): ReplicationSet {
    const set = this.#sets[i];
    if (set !== undefined) return set;
    throw new RangeError(`the batch has ${this.size} keys, none is number ${i}, counted from 0`);
  }
}
