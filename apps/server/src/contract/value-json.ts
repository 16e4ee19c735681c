import { type AnyMergeable, LwwMap } from '@ml/kv';
import { CounterShares, Leases, ResetShares } from '@ml/kv/internal';
import { Beacons, ElectedReplica } from '@ml/kv/internal/grafana';
import { UsageStatsSeed, Versions } from '@ml/kv/internal/pyroscope';
import type { InstanceDesc } from '@ml/ring';
import { RingDesc } from '@ml/ring/model';
import { PartitionRingDesc, partitionRingStatus } from '@ml/ring/partition';

/** Values that Go leaves out of JSON. */
type Omitted = '' | 0 | false;

/**
 * A value of the store as JSON, with the field names of the reference. Values of unknown types are shown as their encoded
 * bytes in base64. S-11
 */
export function valueJson(value: AnyMergeable, encode: () => Uint8Array): unknown {
  return decodedJson(value) ?? { encoded: Buffer.from(encode()).toString('base64') };
}

/** As {@link valueJson}, but undefined for a value of an unknown type. */
export function decodedJson(value: AnyMergeable): unknown {
  if (value instanceof RingDesc) {
    const ingesters = value.instances.map((instance) => [instance.id, instanceJson(instance)]);
    return ingesters.length === 0 ? {} : { ingesters: Object.fromEntries(ingesters) };
  }
  if (value instanceof Versions) {
    const instances = [...value.instances].map(([id, version]) => [
      id,
      withoutZeros({
        ID: version.id,
        addr: version.addr,
        Timestamp: number(version.timestampUnixNs),
        QuerierAPI: number(version.querierApi),
        left: version.left,
      }),
    ]);
    return instances.length === 0 ? {} : { instances: Object.fromEntries(instances) };
  }
  if (value instanceof LwwMap) return Object.fromEntries(value.entries());
  if (value instanceof CounterShares)
    return { total: value.total, shares: Object.fromEntries(value.shares) };
  if (value instanceof ResetShares) return { resets: value.since() };
  if (value instanceof Leases) return leasesJson(value);
  if (value instanceof UsageStatsSeed) return value.document;
  if (value instanceof PartitionRingDesc) return partitionRingStatus(value);
  if (value instanceof Beacons) return beaconsJson(value);
  if (value instanceof ElectedReplica) return electionJson(value);
  return undefined;
}

function leasesJson(leases: Leases): object {
  return Object.fromEntries(
    leases.entries().map(([key, { json, member, writtenUnixMs, endsUnixMs }]) => [
      key,
      {
        ...(json === '' ? { deleted: true } : { value: JSON.parse(json) }),
        ...withoutZeros({ member, writtenUnixMs, endsUnixMs }),
      },
    ]),
  );
}

function beaconsJson({ byId }: Beacons): object {
  const beacons = [...byId].map(([id, { publishedUnixMs, deletedUnixMs, publishedBy }]) => [
    id,
    withoutZeros({
      published_at: publishedUnixMs,
      deleted_at: deletedUnixMs,
      published_by: publishedBy,
    }),
  ]);
  return { beacons: Object.fromEntries(beacons) };
}

function electionJson(election: ElectedReplica): object {
  return withoutZeros({
    replica: election.replica,
    received_at: election.receivedUnixMs,
    deleted_at: election.deletedUnixMs,
    elected_at: election.electedUnixMs,
    elected_changes: election.electedChanges,
  });
}

function instanceJson(instance: InstanceDesc): object {
  const versions = Object.fromEntries([...instance.versions].map(([k, v]) => [k, number(v)]));
  return {
    ...withoutZeros({
      addr: instance.addr,
      timestamp: instance.heartbeatUnixS,
      state: instance.stateCode,
    }),
    ...(instance.tokens.size > 0 && { tokens: Array.from(instance.tokens) }),
    ...withoutZeros({
      zone: instance.zone,
      registered_timestamp: instance.registeredUnixS,
      id: instance.encodedId,
      read_only_updated_timestamp: instance.readOnlyUpdatedUnixS,
      read_only: instance.readOnly,
    }),
    ...(instance.versions.size > 0 && { versions }),
  };
}

function withoutZeros<T>(fields: Readonly<Record<string, T | Omitted>>): object {
  const shown = Object.entries(fields).filter(
    ([, value]) => value !== '' && value !== 0 && value !== false,
  );
  return Object.fromEntries(shown);
}

/** A double would round an integer above 2^53, such as a time in nanoseconds. */
function number(value: bigint): unknown {
  return Number.isSafeInteger(Number(value)) ? Number(value) : JSON.rawJSON(`${value}`);
}
