import { ProtobufReader } from '@ml/wire';
import type { Codec } from './codec.ts';
import type { Mergeable, MergeOutcome } from './mergeable.ts';
import { protobufCodec } from './protobuf.ts';

const MAX_BYTES = 64 * 1024;

/**
 * The Prometheus of a highly available pair whose samples Mimir accepts, under `ha-tracker/<tenant>/<cluster>`.
 * Immutable. A merge keeps one of the two values whole. As `ReplicaDesc` in Mimir. K-62
 */
export class ElectedReplica implements Mergeable<ElectedReplica> {
  readonly replica: string = '';
  /** When a distributor last recorded a sample of the replica. */
  readonly receivedUnixMs: number = 0;
  /** 0 while the pair sends samples. */
  readonly deletedUnixMs: number = 0;
  readonly electedUnixMs: number = 0;
  /** How often the election has changed. */
  readonly electedChanges: number = 0;
  /** The protobuf message as it was received, with any fields of newer versions. */
  readonly message: Uint8Array;

  /** @throws {WireError} when the message is malformed */
  constructor(message: Uint8Array) {
    this.message = new Uint8Array(message);
    const reader = new ProtobufReader(message);
    while (reader.next()) {
      if (reader.field === 1) this.replica = reader.text();
      else if (reader.field === 2) this.receivedUnixMs = reader.int64();
      else if (reader.field === 3) this.deletedUnixMs = reader.int64();
      else if (reader.field === 4) this.electedUnixMs = reader.int64();
      else if (reader.field === 5) this.electedChanges = reader.int64();
      else reader.skip();
    }
  }

  merge(incoming: ElectedReplica): MergeOutcome<ElectedReplica> {
    if (!(incoming instanceof ElectedReplica)) {
      throw new TypeError('only an ElectedReplica merges into an ElectedReplica');
    }
    if (!incoming.#supersedes(this)) return { value: this, change: undefined };
    return { value: incoming, change: incoming };
  }

  /**
   * The value counts as one item, whose name is made of its content. The store drops a queued broadcast when a new one
   * has the same item names. With the content in the name, that never happens to the broadcast of a different value.
   */
  mergeContent(): readonly string[] {
    const { replica, receivedUnixMs, deletedUnixMs, electedUnixMs } = this;
    return replica === '' ? [] : [`${replica} ${receivedUnixMs} ${deletedUnixMs} ${electedUnixMs}`];
  }

  /** Removes nothing: Mimir's distributors delete the key some time after they have marked the value. */
  removeTombstones(): {
    readonly value: ElectedReplica;
    readonly total: number;
    readonly removed: number;
  } {
    return { value: this, total: 0, removed: 0 };
  }

  #supersedes(other: ElectedReplica): boolean {
    const received = this.receivedUnixMs - other.receivedUnixMs;
    if (this.replica !== other.replica)
      return (this.electedUnixMs - other.electedUnixMs || received) > 0;
    return (
      received > 0 || (received === 0 && this.deletedUnixMs !== 0 && other.deletedUnixMs === 0)
    );
  }
}

/** The codec of {@link ElectedReplica}; its id on the wire is `replicaDesc`. */
export const electedReplicaCodec: Codec<ElectedReplica> = protobufCodec({
  id: 'replicaDesc',
  encode: ({ message }) => message,
  decode: (message) => new ElectedReplica(message),
  maxValueBytes: MAX_BYTES,
});
