/** The values that Mimir and current versions of dskit gossip beside rings. Those of Pyroscope are in `./pyroscope`. */
export { type Beacon, Beacons, beaconsCodec } from './codecs/beacons.ts';
export { ElectedReplica, electedReplicaCodec } from './codecs/elected-replica.ts';
