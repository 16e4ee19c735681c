import { ProtobufReader, ProtobufWriter } from '@ml/wire';
import type { Codec } from './codec.ts';
import type { Mergeable, MergeOutcome } from './mergeable.ts';
import { protobufCodec } from './protobuf.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const NS_PER_MS = 1_000_000n;

/** The version of the query API that one instance offers. As `InstanceVersion` in Pyroscope. */
export interface InstanceVersion {
  readonly id: string;
  readonly addr: string;
  /** When the instance last wrote this: Unix time in nanoseconds. */
  readonly timestampUnixNs: bigint;
  readonly querierApi: bigint;
  /** The instance has left. This makes it a tombstone. */
  readonly left: boolean;
  /** Protobuf fields of newer versions, to be passed on unchanged. */
  readonly unknown?: Uint8Array;
}

/**
 * The versions of all instances, as Pyroscope keeps them under `collectors/versions`. Immutable. In a merge the newer
 * timestamp wins; of two equal ones the instance that left. K-5
 */
export class Versions implements Mergeable<Versions> {
  /** No instances. */
  static readonly empty: Versions = new Versions(new Map());

  readonly instances: ReadonlyMap<string, InstanceVersion>;
  /** As {@link InstanceVersion.unknown}, for fields beside the instances. */
  readonly unknown: Uint8Array;

  constructor(instances: ReadonlyMap<string, InstanceVersion>, unknown: Uint8Array = NO_BYTES) {
    this.instances = instances;
    this.unknown = unknown;
  }

  /** A copy with `instance` under its id. */
  with(instance: InstanceVersion): Versions {
    return new Versions(new Map(this.instances).set(instance.id, instance), this.unknown);
  }

  /** The versions without the instance of that id. A CAS marks a missing instance as left. */
  without(id: string): Versions {
    if (!this.instances.has(id)) return this;
    const instances = new Map(this.instances);
    instances.delete(id);
    return new Versions(instances, this.unknown);
  }

  merge(
    incoming: Versions,
    options: { readonly localCas: boolean; readonly nowUnixMs: number },
  ): MergeOutcome<Versions> {
    if (!(incoming instanceof Versions)) throw new TypeError('only Versions merge into Versions');
    const change = new Map<string, InstanceVersion>();
    for (const [key, theirs] of incoming.instances) {
      const ours = this.instances.get(key);
      if (ours === undefined || supersedes(theirs, ours)) change.set(key, theirs);
    }
    if (options.localCas) {
      const timestampUnixNs = BigInt(options.nowUnixMs) * NS_PER_MS;
      for (const [key, ours] of this.instances) {
        if (ours.left || incoming.instances.has(key)) continue;
        change.set(key, { ...ours, left: true, timestampUnixNs });
      }
    }
    if (change.size === 0) return { value: this, change: undefined };
    const unknown = this.unknown.length > 0 ? this.unknown : incoming.unknown;
    return {
      value: new Versions(new Map([...this.instances, ...change]), unknown),
      change: new Versions(change, unknown),
    };
  }

  mergeContent(): readonly string[] {
    return [...this.instances.keys()];
  }

  removeTombstones(limitUnixMs: number | undefined): {
    readonly value: Versions;
    readonly total: number;
    readonly removed: number;
  } {
    const limit = limitUnixMs === undefined ? undefined : BigInt(limitUnixMs) * NS_PER_MS;
    let total = 0;
    const old: string[] = [];
    for (const [key, { left, timestampUnixNs }] of this.instances) {
      if (!left) continue;
      if (limit === undefined || timestampUnixNs < limit) old.push(key);
      else total += 1;
    }
    if (old.length === 0) return { value: this, total, removed: 0 };
    const rest = new Map(this.instances);
    for (const key of old) rest.delete(key);
    return { value: new Versions(rest, this.unknown), total, removed: old.length };
  }
}

function supersedes(theirs: InstanceVersion, ours: InstanceVersion): boolean {
  if (theirs.timestampUnixNs !== ours.timestampUnixNs) {
    return theirs.timestampUnixNs > ours.timestampUnixNs;
  }
  return theirs.left && !ours.left;
}

/** The codec of {@link Versions}; its id on the wire is `versions`. */
export const versionsCodec: Codec<Versions> = protobufCodec({
  id: 'versions',
  encode: encodeVersions,
  decode: decodeVersions,
});

function encodeVersions(versions: Versions): Uint8Array {
  const writer = new ProtobufWriter();
  for (const [key, instance] of versions.instances) {
    writer.message(1, () => {
      writer.text(1, key).message(2, () => writeInstance(writer, instance));
    });
  }
  return writer.raw(versions.unknown).finish();
}

function writeInstance(writer: ProtobufWriter, instance: InstanceVersion): void {
  writer
    .text(1, instance.id)
    .text(2, instance.addr)
    .uint64(3, instance.timestampUnixNs)
    .uint64(4, instance.querierApi)
    .bool(5, instance.left)
    .raw(instance.unknown ?? NO_BYTES);
}

function decodeVersions(message: Uint8Array): Versions {
  const reader = new ProtobufReader(message);
  const instances = new Map<string, InstanceVersion>();
  const unknown = new ProtobufWriter();
  while (reader.next()) {
    if (reader.field === 1) instances.set(...readEntry(reader.bytes()));
    else unknown.raw(reader.raw());
  }
  return new Versions(instances, unknown.finish());
}

/** Reads one entry of the map. */
function readEntry(message: Uint8Array): [key: string, instance: InstanceVersion] {
  const reader = new ProtobufReader(message);
  let key = '';
  let value = NO_BYTES;
  while (reader.next()) {
    if (reader.field === 1) key = reader.text();
    else if (reader.field === 2) value = reader.bytes();
    else reader.skip();
  }
  return [key, readInstance(value)];
}

function readInstance(message: Uint8Array): InstanceVersion {
  const reader = new ProtobufReader(message);
  const unknown = new ProtobufWriter();
  let id = '';
  let addr = '';
  let timestampUnixNs = 0n;
  let querierApi = 0n;
  let left = false;
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        id = reader.text();
        break;
      case 2:
        addr = reader.text();
        break;
      case 3:
        timestampUnixNs = BigInt.asIntN(64, reader.uint64());
        break;
      case 4:
        querierApi = reader.uint64();
        break;
      case 5:
        left = reader.bool();
        break;
      default:
        unknown.raw(reader.raw());
    }
  }
  return { id, addr, timestampUnixNs, querierApi, left, unknown: unknown.finish() };
}
