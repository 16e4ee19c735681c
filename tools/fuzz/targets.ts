import { fuzzHttp, httpSeeds } from '../../apps/server/fuzz/http.ts';
import { fuzzJobs, fuzzMaps, fuzzStores } from '../../packages/cluster/fuzz/features.ts';
import { fuzzMessages, messageSeeds } from '../../packages/cluster/fuzz/messages.ts';
import { configSeeds, fuzzConfig } from '../../packages/config/fuzz/config.ts';
import { dnsSeeds, fuzzDns } from '../../packages/dns-discovery/fuzz/dns.ts';
import { fuzzCore } from '../../packages/gossip/fuzz/core.ts';
import { encryptedSeeds, fuzzEncryption } from '../../packages/gossip/fuzz/encryption.ts';
import { wireSeeds } from '../../packages/gossip/fuzz/seeds.ts';
import { fuzzUdp } from '../../packages/gossip/fuzz/udp.ts';
import { fuzzMessage } from '../../packages/gossip/fuzz/wire-message.ts';
import { fuzzPacket } from '../../packages/gossip/fuzz/wire-packet.ts';
import { fuzzStream } from '../../packages/gossip/fuzz/wire-stream.ts';
import { fuzzPair, fuzzStore, pairSeeds } from '../../packages/kv/fuzz/store.ts';
import { fuzzTasks, taskSeeds } from '../../packages/kv/fuzz/tasks.ts';
import { fuzzValue, valueSeeds } from '../../packages/kv/fuzz/values.ts';
import {
  fuzzPartitionRing,
  fuzzRing,
  partitionRingSeeds,
  ringSeeds,
} from '../../packages/ring/fuzz/ring.ts';
import { fuzzRingSync } from '../../packages/ring/fuzz/sync.ts';
import { connectionSeeds, fuzzConnection } from '../../packages/transport/fuzz/connection.ts';
import { compressedSeeds, fuzzLzw, fuzzSnappy } from '../../packages/wire/fuzz/compression.ts';
import type { FuzzTarget } from './target.ts';

/** Decoders of outside input, and state machines that it reaches. docs/reference/security.md lists the gaps. */
export const targets: Readonly<Record<string, FuzzTarget>> = {
  'gossip-message': { run: fuzzMessage, seeds: wireSeeds },
  'gossip-packet': { run: fuzzPacket, seeds: wireSeeds },
  'gossip-stream': { run: fuzzStream, seeds: wireSeeds },
  'gossip-core': { run: fuzzCore },
  'gossip-encryption': { run: fuzzEncryption, seeds: encryptedSeeds },
  'gossip-udp': { run: fuzzUdp, seeds: encryptedSeeds },
  snappy: { run: fuzzSnappy, seeds: compressedSeeds },
  lzw: { run: fuzzLzw, seeds: compressedSeeds },
  'kv-pair': { run: fuzzPair, seeds: pairSeeds },
  'kv-store': { run: fuzzStore },
  'kv-tasks': { run: fuzzTasks, seeds: taskSeeds },
  'kv-value': { run: fuzzValue, seeds: valueSeeds },
  ring: { run: fuzzRing, seeds: ringSeeds },
  'ring-sync': { run: fuzzRingSync },
  'partition-ring': { run: fuzzPartitionRing, seeds: partitionRingSeeds },
  'tcp-connection': { run: fuzzConnection, seeds: connectionSeeds },
  messages: { run: fuzzMessages, seeds: messageSeeds },
  maps: { run: fuzzMaps },
  stores: { run: fuzzStores },
  jobs: { run: fuzzJobs },
  dns: { run: fuzzDns, seeds: dnsSeeds },
  config: { run: fuzzConfig, seeds: configSeeds },
  http: { run: fuzzHttp, seeds: httpSeeds },
};
