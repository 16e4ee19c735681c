import { buildPackets, decodePacket, encodeMessage, type PacketMessage } from '@ml/gossip/wire';
import { inMemoryKv } from '@ml/kv';
import {
  UsageStatsSeed,
  usageStatsCodec,
  Versions,
  versionsCodec,
} from '@ml/kv/internal/pyroscope';
import { decodeKeyValuePair, encodeKeyValuePair } from '@ml/kv/wire';
import { createRing, hashKey, ringCodec, Write } from '@ml/ring';
import { InstanceDesc, RingDesc, Tokens } from '@ml/ring/model';
import { PartitionDesc, PartitionRingDesc, partitionRingCodec } from '@ml/ring/partition';
import { type Runtime, seededRandom, silentLogger } from '@ml/runtime';

const NOW_S = 1_700_000_000;
const INSTANCES = 60;
const TOKENS = 128;
const KEYS = 500;
/** Texts as peers may send them. The last one has a byte that is not UTF-8. */
const TEXTS = ['', 'plain', 'ümlaut', '日本', '😀', 'a\udcffb'];

/** What the packages answered, by subject. */
export type Samples = Readonly<Record<string, readonly string[]>>;

/**
 * Runs codecs and lookups with fixed input. This file runs in Node.js and, bundled, in a browser; the answers must be the
 * same. So it must not import anything of Node.js.
 */
export async function portableSamples(): Promise<Samples> {
  const ring = ringCodec.encode(makeRing());
  const partitions = partitionRingCodec.encode(makePartitionRing());
  return {
    rings: [toHex(ring), toHex(ringCodec.encode(ringCodec.decode(ring)))],
    'partition rings': [
      toHex(partitions),
      toHex(partitionRingCodec.encode(partitionRingCodec.decode(partitions))),
    ],
    'replicas of keys': await replicasOf(ringCodec.decode(ring)),
    'keys of texts': TEXTS.map((text) => String(hashKey(text))),
    'values of the store': storedValues(),
    'gossip packets': gossipPackets(),
  };
}

function makeRing(): RingDesc {
  const random = seededRandom(7);
  const instances = Array.from({ length: INSTANCES }, (_, i) =>
    InstanceDesc.of({
      id: `ingester-${i}${TEXTS[i % TEXTS.length]}`,
      addr: `10.0.0.${i}:9095`,
      zone: `zone-${i % 3}`,
      state: i === 9 ? 'LEAVING' : 'ACTIVE',
      tokens: Tokens.of(Array.from({ length: TOKENS }, () => random.int(2 ** 32))),
      heartbeatUnixS: NOW_S - i,
      registeredUnixS: NOW_S - 86_400,
      versions: new Map([[1n, 2n ** 60n]]),
    }),
  );
  return RingDesc.of(instances);
}

function makePartitionRing(): PartitionRingDesc {
  const partition = new PartitionDesc({
    id: 12,
    tokens: Tokens.of([1, 300, 2 ** 32 - 1]),
    stateCode: 2,
    stateUnixS: NOW_S,
    encodedId: 12,
    locked: true,
    lockedUnixS: -1,
    unknownFields: new Uint8Array(0),
  });
  return PartitionRingDesc.of([partition]);
}

async function replicasOf(desc: RingDesc): Promise<readonly string[]> {
  const client = inMemoryKv(ringCodec);
  await client.cas('ring', () => desc);
  const ring = await createRing({
    name: 'portable',
    key: 'ring',
    client,
    runtime: stoppedRuntime,
    config: {
      replicationFactor: 3,
      zoneAwarenessEnabled: true,
      excludedZones: [],
      heartbeatTimeoutMs: 60_000,
    },
  });
  const random = seededRandom(8);
  const replicas = Array.from({ length: KEYS }, () => {
    const { instances } = ring.get(random.int(2 ** 32), Write);
    return instances.map(({ id }) => id).join(' ');
  });
  await ring.close();
  return replicas;
}

function storedValues(): readonly string[] {
  const seed = new UsageStatsSeed({ UID: 'x', created_at: '2024-05-01T10:00:00Z' });
  const versions = Versions.empty.with({
    id: 'a',
    addr: '10.0.0.1:9095',
    timestampUnixNs: BigInt(NOW_S) * 1_000_000_000n,
    querierApi: 1n,
    left: false,
  });
  return [usageStatsCodec.encode(seed), versionsCodec.encode(versions)].map((value) => {
    const pair = { key: 'ключ', value, codec: 'codec', deleted: true, updateTimeMillis: NOW_S };
    const bytes = encodeKeyValuePair(pair);
    return `${toHex(bytes)} ${toHex(encodeKeyValuePair(decodeKeyValuePair(bytes)))}`;
  });
}

function gossipPackets(): readonly string[] {
  const address = { addr: Uint8Array.of(10, 0, 0, 1), port: 7946 };
  const messages: readonly PacketMessage[] = [
    {
      type: 'alive',
      incarnation: 3,
      node: 'member-ü',
      ...address,
      meta: new Uint8Array(200),
      versions: Uint8Array.of(1, 5, 2, 2, 5, 4),
    },
    { type: 'suspect', incarnation: 3, node: 'member-2', from: 'member-1' },
    { type: 'user', payload: new Uint8Array(500).fill(7) },
  ];
  const options = { label: 'prod', compress: true, crc: true };
  const packets = buildPackets(messages.map(encodeMessage), options);
  return packets.flatMap((packet) => {
    const read = decodePacket(packet, { label: 'prod', skipLabelCheck: false });
    return [toHex(packet), ...read.messages.map((message) => toHex(encodeMessage(message)))];
  });
}

/** The clock stands still and no timer fires, so that all heartbeats stay fresh. */
const stoppedRuntime: Runtime = {
  clock: { now: () => 0, unixMs: () => NOW_S * 1000 },
  timers: { after: noTimer, every: noTimer },
  random: seededRandom(9),
  log: silentLogger,
};

function noTimer(): ReturnType<Runtime['timers']['after']> {
  return { deadline: Number.POSITIVE_INFINITY, [Symbol.dispose]: () => {} };
}

function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
