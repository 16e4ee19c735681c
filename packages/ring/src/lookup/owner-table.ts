import { sameBytes } from '@ml/wire/internal';
import type { InstanceDesc } from '../model/instance.ts';
import { quickAnswer, replicasOf, setOrShortage } from './lookup.ts';
import type { RangeOwners } from './moved-ranges.ts';
import { USABLE } from './operation-health.ts';
import type { RingView } from './view.ts';
import { ownersFrom } from './walk.ts';

/** Stored instead of an instance's position if a range has no owner. */
const NOBODY = -1;
/**
 * Added to each position that is stored in the table. It turns {@link NOBODY} into 1, which leaves 0 to mean "not
 * computed yet".
 */
const OFFSET = 2;

/**
 * Whether a key whose own replicas yield no owner can fall back to the other instances of the ring. The answer is the
 * same for all keys:
 * - `refused`: no, because the strategy does not allow it or too few instances are healthy.
 * - `readOnly`: it may, but all healthy instances are read-only.
 * - `writable`: yes, and some healthy instance is not read-only.
 */
type Expansion = 'refused' | 'readOnly' | 'writable';

/**
 * The owner of every key, for one topology and one health of the instances. New heartbeats alone do not invalidate the
 * table. Each range of keys is computed at its first lookup.
 *
 * The owner is the first healthy replica that is not read-only. If the healthy replicas are all read-only, the key is
 * looked up again without such instances. If none is healthy, the next healthy instance on the ring owns the key, if
 * the strategy allows.
 */
export class OwnerTable implements RangeOwners {
  readonly #view: RingView;
  readonly #flags: Uint8Array;
  /** The owner of each range, as its position among the instances plus {@link OFFSET}. */
  readonly #positions: Uint32Array;
  #writable: OwnerTable | undefined;
  #expansion: Expansion | undefined;

  /** @param flags the health of the instances for `Write` */
  constructor(view: RingView, flags: Uint8Array) {
    this.#view = view;
    this.#flags = flags;
    this.#positions = new Uint32Array(view.topology.tokens.length + 1);
  }

  get tokens(): Uint32Array {
    return this.#view.topology.tokens;
  }

  /** Whether this table is also valid for a later version of the same ring. */
  holdsFor(view: RingView, flags: Uint8Array): boolean {
    const { topologyVersion, topology, instances } = this.#view;
    if (view.topologyVersion !== topologyVersion) return false;
    if (flags !== this.#flags && !sameBytes(flags, this.#flags)) return false;
    // If several instances claim the same token, their states decide who owns it, so the states must be unchanged too.
    //
    return (
      !topology.contested ||
      instances.every(({ stateCode }, at) => view.instances[at]?.stateCode === stateCode)
    );
  }

  /** The position of the owner among the instances; negative if the key has none. */
  positionOf(key: number): number {
    return this.#positionIn(this.#view.replicaIndex.rangeOf(key));
  }

  /** The owner of a key. The returned entry has the heartbeat that it had when the table was made. */
  ownerOf(key: number): InstanceDesc | undefined {
    return this.#view.instances[this.positionOf(key)];
  }

  idIn(range: number): string | undefined {
    return this.#view.instances[this.#positionIn(range)]?.id;
  }

  /** The table as it would be if the ring also held this instance, healthy. @param view the ring with that instance */
  withHealthy(id: string, view: RingView): OwnerTable {
    return new OwnerTable(
      view,
      Uint8Array.from(view.instances, (one) => (one.id === id ? USABLE : this.#flagsOf(one))),
    );
  }

  /** The table as it would be if the heartbeat of this instance had expired. */
  withUnhealthy(id: string): OwnerTable {
    const position = this.#view.desc.positionOf(id);
    const flags = this.#flags.map((flag, at) => (at === position ? flag & ~USABLE : flag));
    return new OwnerTable(this.#view, flags);
  }

  /** The instances that can own keys, sorted by id. */
  candidates(): readonly InstanceDesc[] {
    return this.#view.instances.filter(({ tokens }, at) => !tokens.isEmpty && this.#canOwn(at));
  }

  #positionIn(range: number): number {
    const known = this.#positions[range] ?? 0;
    return known === 0 ? this.#fill(range) : known - OFFSET;
  }

  #fill(range: number): number {
    const position = this.tokens.length === 0 ? NOBODY : this.#search(this.tokens[range - 1] ?? 0);
    this.#positions[range] = position + OFFSET;
    return position;
  }

  #search(key: number): number {
    const view = this.#view;
    const flags = this.#flags;
    const found =
      quickAnswer(view, flags, key) ??
      setOrShortage(view, flags, replicasOf(view, flags, key), view.options.replicationFactor);
    const owner =
      'instances' in found
        ? (found.instances.find(({ readOnly }) => !readOnly) ?? this.#writableOwnerOf(key))
        : undefined;
    if (owner !== undefined) return view.desc.positionOf(owner.id);
    this.#expansion ??= this.#expand();
    if (this.#expansion === 'refused') return NOBODY;
    if (this.#expansion === 'readOnly') {
      // All healthy instances that own tokens are read-only, so the key is looked up again in a ring without the
      // read-only ones. That can still find an owner in one case: a writable instance claims the same token as a
      // read-only one, and gets that token once the other is left out.
      const heir = this.#writableOwnerOf(key);
      return heir === undefined ? NOBODY : view.desc.positionOf(heir.id);
    }
    for (const position of ownersFrom(view.topology, key))
      if (this.#canOwn(position)) return position;
    return NOBODY;
  }

  #writableOwnerOf(key: number): InstanceDesc | undefined {
    if (this.#writable === undefined) {
      const { instances } = this.#view;
      const writable = instances.flatMap(({ readOnly }, position) => (readOnly ? [] : [position]));
      if (writable.length === instances.length) return undefined;
      const flags = Uint8Array.from(writable, (position) => this.#flags[position] ?? 0);
      this.#writable = new OwnerTable(this.#view.subset(writable), flags);
    }
    return this.#writable.ownerOf(key);
  }

  #expand(): Expansion {
    const { instances, options, strategy, topology } = this.#view;
    if (!strategy.canExpand) return 'refused';
    // The candidates are taken from the owners of tokens instead of from `instances`. An instance that has lost all its
    // tokens to other instances can never be a replica, and must not be counted.
    const all = [...new Set(ownersFrom(topology, 0))];
    const replicationFactor = options.replicationFactor * instances.length;
    if (!('instances' in setOrShortage(this.#view, this.#flags, all, replicationFactor)))
      return 'refused';
    return all.some((position) => this.#canOwn(position)) ? 'writable' : 'readOnly';
  }

  #canOwn(position: number): boolean {
    const isUsable = ((this.#flags[position] ?? 0) & USABLE) !== 0;
    return isUsable && this.#view.instances[position]?.readOnly === false;
  }

  #flagsOf({ id }: InstanceDesc): number {
    return this.#flags[this.#view.desc.positionOf(id)] ?? 0;
  }
}
