import { createRing, Read, type Ring, ringCodec, Write } from '@ml/ring';
import { RingDesc } from '@ml/ring/model';
import { seededRandom } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { cpuNs, keep, type Params, type Prepare, repeated } from '../../lib/workers/measure.ts';
import { PushedKv } from './pushed-kv.ts';
import { Heartbeats, KeySequence, makeRing } from './rings.ts';

const gossip = { localCas: false, nowUnixMs: Date.now() } as const;
/** Every heartbeat that a benchmark makes is fresh. */
const HEARTBEAT_TIMEOUT_MS = 60 * 86_400_000;
/** Inputs are made for so many operations at a time, so that reading the clock in between costs little. */
const CHUNK = 16;
const TENANTS = 100;
const SHARD_SIZE = 30;

/** A ring that follows a store, and the store. */
export interface FollowedRing {
  readonly ring: Ring;
  readonly kv: PushedKv;
}

export async function followRing(value: RingDesc, zoneAware: boolean): Promise<FollowedRing> {
  const kv = new PushedKv(value);
  const ring = await createRing({
    name: 'bench',
    key: 'ring',
    client: kv,
    runtime: nodeRuntime(),
    config: {
      replicationFactor: 3,
      zoneAwarenessEnabled: zoneAware,
      excludedZones: [],
      heartbeatTimeoutMs: HEARTBEAT_TIMEOUT_MS,
    },
  });
  return { ring, kv };
}

async function startRing(params: Params): Promise<FollowedRing> {
  return await followRing(makeRing(params), params.number('zones') > 0);
}

type NextBeat = (beats: Heartbeats) => ReturnType<Heartbeats['next']>;

/** The time from the moment a value is handed over until lookups are answered from it. */
function visible(change: NextBeat): Prepare {
  return async (params) => {
    const { ring, kv } = await startRing(params);
    const keys = new KeySequence(1);
    let desc = ring.desc;
    const beats = new Heartbeats(desc);
    return async (n) => {
      let counted = 0;
      for (let done = 0; done < n; done += CHUNK) {
        const values = Array.from({ length: Math.min(CHUNK, n - done) }, () => {
          desc = desc.merge(RingDesc.of([change(beats)]), gossip).value;
          return desc;
        });
        const started = cpuNs();
        for (const next of values) {
          kv.push(next);
          while (ring.desc !== next) await undefined;
          keep(ring.get(keys.next(), Write));
        }
        counted += cpuNs() - started;
      }
      return counted;
    };
  };
}

/** Counts the merges only, not the making of what is merged. */
function merging(change: NextBeat): Prepare {
  return (params) => {
    // As a store has it that got the ring from peers.
    let desc = ringCodec.decode(ringCodec.encode(makeRing(params)));
    const beats = new Heartbeats(desc);
    return (n) => {
      let counted = 0;
      for (let done = 0; done < n; done += CHUNK) {
        const messages = Array.from({ length: Math.min(CHUNK, n - done) }, () =>
          ringCodec.decode(ringCodec.encode(RingDesc.of([change(beats)]))),
        );
        const started = cpuNs();
        for (const message of messages) {
          const merged = desc.merge(message, gossip);
          keep(merged.change?.mergeContent());
          desc = merged.value;
        }
        counted += cpuNs() - started;
      }
      return counted;
    };
  };
}

/** The ring as peers send it: their maps have no order. */
function encodedByPeer(desc: RingDesc): Uint8Array {
  return ringCodec.encode(RingDesc.of(seededRandom(7).shuffle(Array.from(desc))));
}

export const ringBenchmarks: Readonly<Record<string, Prepare>> = {
  'ring.get': async (params) => {
    const { ring } = await startRing(params);
    const keys = new KeySequence(12_345);
    return repeated(() => keep(ring.get(keys.next(), Write)));
  },
  'ring.replicationSetFor': async (params) => {
    const { ring } = await startRing(params);
    return repeated(() => keep(ring.replicationSetFor(Read)));
  },
  'ring.shuffleShard.cached': async (params) => {
    const { ring } = await startRing(params);
    const names = Array.from({ length: TENANTS }, (_, i) => `tenant-${i}`);
    let i = 0;
    return repeated(() => {
      keep(ring.shuffleShard(names[i % TENANTS] ?? '', SHARD_SIZE).instances.length);
      i += 1;
    });
  },
  'ring.heartbeatVisible': visible((beats) => beats.next()),
  'ring.tokenVisible': visible((beats) => beats.nextWithOtherToken()),
  'ring.mergeHeartbeat': merging((beats) => beats.next()),
  'ring.mergeToken': merging((beats) => beats.nextWithOtherToken()),
  'ring.encode': (params) => {
    const desc = makeRing(params);
    return repeated(() => keep(ringCodec.encode(desc)));
  },
  'ring.decode': (params) => {
    const bytes = encodedByPeer(makeRing(params));
    return repeated(() => keep(ringCodec.decode(bytes)));
  },
  'ring.decodeMergeNothingNew': (params) => {
    const desc = makeRing(params);
    const bytes = encodedByPeer(desc);
    return repeated(() => {
      const { change } = desc.merge(ringCodec.decode(bytes, desc), gossip);
      if (change !== undefined) throw new TypeError('a state that brings nothing new changed it');
    });
  },
};
