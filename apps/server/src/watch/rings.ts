import type { MemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { ringCodec } from '@ml/ring';
import { RingDesc } from '@ml/ring/model';
import { ownRingOf, type RingFlags, shortRingName } from '../config/flags/ring.ts';

/** A ring that pages and the API can show. */
export interface KnownRing {
  readonly name: string;
  /** Its key in the store. */
  readonly key: string;
}

/** Every ring in the store, and before them the ring of this member, even if the store has not received it yet. S-40 */
export function knownRings(kv: MemberlistKv, flags: RingFlags): readonly KnownRing[] {
  const own = ownRingOf(flags);
  const others = portOf(kv)
    .keysOf(ringCodec)
    .filter((key) => key !== own.key)
    .sort()
    .map((key) => ({ name: shortRingName(flags, key), key }));
  return [{ name: own.name, key: own.key }, ...others];
}

/** The ring of this name, else of this key, else of this key without `-ring.prefix`. */
export function ringNamed<T extends KnownRing>(
  rings: readonly T[],
  flags: RingFlags,
  name: string,
): T | undefined {
  return (
    rings.find((ring) => ring.name === name) ??
    rings.find(({ key }) => key === name) ??
    rings.find(({ key }) => shortRingName(flags, key) === name || key === flags.prefix + name)
  );
}

/** The ring as the store has it, without tombstones; empty if there is none. */
export function ringIn(kv: MemberlistKv, key: string): RingDesc {
  return storedRing(kv, key).removeTombstones(undefined).value;
}

/** As {@link ringIn}, with the tombstones. The store keeps them for five minutes by default. */
export function storedRing(kv: MemberlistKv, key: string): RingDesc {
  const { value, deleted } = portOf(kv).entry(key) ?? {};
  return deleted === false && value instanceof RingDesc ? value : RingDesc.empty;
}
