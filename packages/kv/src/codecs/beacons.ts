import { ProtobufReader, ProtobufWriter } from '@ml/wire';
import type { Codec } from './codec.ts';
import type { Mergeable, MergeOutcome } from './mergeable.ts';
import { protobufCodec } from './protobuf.ts';

/** A timestamp that one member publishes, so that the others can measure how long gossip takes. */
export interface Beacon {
  readonly publishedUnixMs: number;
  /** 0 while the beacon is live. */
  readonly deletedUnixMs: number;
  /** Name of the member. */
  readonly publishedBy: string;
}

/**
 * The beacons of the propagation delay tracker, by their random 64-bit ids. Immutable. In a merge the later publication
 * wins, then the later deletion. As `PropagationDelayTrackerDesc` in dskit. K-61
 */
export class Beacons implements Mergeable<Beacons> {
  readonly byId: ReadonlyMap<bigint, Beacon>;

  constructor(beacons: Iterable<readonly [id: bigint, beacon: Beacon]> = []) {
    this.byId = new Map(beacons);
  }

  merge(
    incoming: Beacons,
    options: { readonly localCas: boolean; readonly nowUnixMs: number },
  ): MergeOutcome<Beacons> {
    if (!(incoming instanceof Beacons)) throw new TypeError('only Beacons merge into Beacons');
    const change = [...incoming.byId].filter(([id, theirs]) =>
      supersedes(theirs, this.byId.get(id)),
    );
    if (options.localCas) {
      for (const [id, ours] of this.byId) {
        if (ours.deletedUnixMs !== 0 || incoming.byId.has(id)) continue;
        change.push([id, { ...ours, deletedUnixMs: options.nowUnixMs }]);
      }
    }
    if (change.length === 0) return { value: this, change: undefined };
    return { value: new Beacons([...this.byId, ...change]), change: new Beacons(change) };
  }

  mergeContent(): readonly string[] {
    return Array.from(this.byId.keys(), String);
  }

  removeTombstones(limitUnixMs: number | undefined = Number.POSITIVE_INFINITY): {
    readonly value: Beacons;
    readonly total: number;
    readonly removed: number;
  } {
    const kept = [...this.byId].filter(
      ([, { deletedUnixMs }]) => deletedUnixMs === 0 || deletedUnixMs >= limitUnixMs,
    );
    const total = kept.filter(([, { deletedUnixMs }]) => deletedUnixMs !== 0).length;
    const removed = this.byId.size - kept.length;
    return { value: removed === 0 ? this : new Beacons(kept), total, removed };
  }
}

function supersedes(theirs: Beacon, ours: Beacon | undefined): boolean {
  if (ours === undefined) return true;
  const order =
    theirs.publishedUnixMs - ours.publishedUnixMs || theirs.deletedUnixMs - ours.deletedUnixMs;
  return order > 0;
}

/** The codec of {@link Beacons}; its id on the wire is `propagationDelayTracker`. */
export const beaconsCodec: Codec<Beacons> = protobufCodec({
  id: 'propagationDelayTracker',
  encode: encodeBeacons,
  decode: decodeBeacons,
});

function encodeBeacons({ byId }: Beacons): Uint8Array {
  const writer = new ProtobufWriter();
  for (const [id, { publishedUnixMs, deletedUnixMs, publishedBy }] of byId) {
    writer.message(1, () => {
      writer.uint64(1, id, true).message(2, () => {
        writer.int64(1, publishedUnixMs).int64(2, deletedUnixMs).text(3, publishedBy);
      });
    });
  }
  return writer.finish();
}

function decodeBeacons(message: Uint8Array): Beacons {
  const reader = new ProtobufReader(message);
  const entries: [bigint, Beacon][] = [];
  while (reader.next()) {
    if (reader.field === 1) entries.push(readEntry(reader.bytes()));
    else reader.skip();
  }
  return new Beacons(entries);
}

function readEntry(message: Uint8Array): [id: bigint, beacon: Beacon] {
  const reader = new ProtobufReader(message);
  let id = 0n;
  let beacon: Uint8Array = new Uint8Array(0);
  while (reader.next()) {
    if (reader.field === 1) id = reader.uint64();
    else if (reader.field === 2) beacon = reader.bytes();
    else reader.skip();
  }
  return [id, readBeacon(beacon)];
}

function readBeacon(message: Uint8Array): Beacon {
  const reader = new ProtobufReader(message);
  const beacon = { publishedUnixMs: 0, deletedUnixMs: 0, publishedBy: '' };
  while (reader.next()) {
    if (reader.field === 1) beacon.publishedUnixMs = reader.int64();
    else if (reader.field === 2) beacon.deletedUnixMs = reader.int64();
    else if (reader.field === 3) beacon.publishedBy = reader.text();
    else reader.skip();
  }
  return beacon;
}
