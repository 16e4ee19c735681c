import { isDeepStrictEqual } from 'node:util';
import { assert, MlError, type Random } from '@ml/runtime';
import { rateLimitStore } from '../src/adapters/rate-limit.ts';
import type { Cluster } from '../src/api.ts';
import { TOPIC } from '../src/maps/replication/protocol.ts';
import { Messenger } from '../src/messages/messenger.ts';
import { hostOf } from '../src/sharded/host.ts';
import { type Process, World } from '../test/support/world.ts';
import { mutated, pick } from './mutate-value.ts';

/** Mutated messages for each input. */
const MESSAGES = 100;
const STORE_BYTES = 1_000_000;
const KEYS = [...'abcdefgh'];

interface Sent {
  readonly topic: string;
  readonly data: unknown;
  readonly isRequest: boolean;
}

/** Requests of a member that catches up on maps. It sends them before it can be recorded. */
const UNRECORDED: readonly Sent[] = [
  { topic: TOPIC.leaves, data: ['loading', 0, [0, 1]], isRequest: true },
  { topic: TOPIC.items, data: ['loading', 0, [[0, 0, 1]]], isRequest: true },
];

/** Starts a feature in a member. The result uses it, and throws if it gets a wrong result. */
type Feature = (cluster: Cluster) => () => Promise<void>;

/** After any messages about maps, they can be read and written, and the members converge. */
export async function fuzzMaps(_input: Uint8Array, random: Random): Promise<void> {
  const { world, members } = await replay(/^@ml\/maps\//, random, (cluster) => async () => {
    const map = cluster.map('map');
    await map.set('a', { list: [1, 'two'] });
    await map.set(cluster.self.id, 'expires', { ttlMs: 600_000 });
    await map.delete('b');
    await map.entries();
  });
  await world.runtime.runFor(6000);
  const reading = members.map(({ cluster }) => cluster.map('map').entries());
  const [ours, theirs] = await world.runtime.settle(Promise.all(reading));
  assert(isDeepStrictEqual(ours, theirs), 'the members have the same items');
}

/** After any messages about rate limits and sharded maps, their results are well-formed. */
export async function fuzzStores(_input: Uint8Array, random: Random): Promise<void> {
  await replay(/sharded|limit/, random, (cluster) => {
    const limit = rateLimitStore(cluster, { maxBytes: STORE_BYTES });
    const map = cluster.shardedMap('map', { maxBytes: STORE_BYTES });
    return async () => {
      for (const key of KEYS) {
        const { totalHits } = await limit.increment(key);
        assert(Number.isFinite(totalHits), `${totalHits} is a number of hits`);
        await map.delete(key);
        await map.fill(key, () => ({ key }), { ttlMs: 60_000 });
        await map.set(key, { key }, { ifAbsent: true });
      }
      await map.take('a');
      await limit.resetAll?.();
    };
  });
}

/** No message about jobs, locks or channels makes a member throw. It may stall them: the quorum trusts its members. */
export async function fuzzJobs(_input: Uint8Array, random: Random): Promise<void> {
  await replay(/^@ml\/(jobs|once|locks|channels)/, random, (cluster) => {
    const once = cluster.once();
    return async () => {
      const second = Math.floor(cluster.kv.runtime.clock.unixMs() / 1000);
      once.run('job', new Date(second * 1000), () => {}).catch(ignoreOurs);
      cluster
        .locks()
        .request('lock', { timeoutMs: 1000 }, () => {})
        .catch(ignoreOurs);
      await cluster.subscribe('channel', () => {});
      cluster.publish('channel', second);
      await once.history();
    };
  });
}

/**
 * Records what two members send on `topics` while they use a feature, sends mutations of that, and uses the feature again.
 * Mutated bytes would hardly ever be MessagePack, let alone have the right digest or term.
 */
async function replay(
  topics: RegExp,
  random: Random,
  feature: Feature,
): Promise<{ readonly world: World; readonly members: readonly Process[] }> {
  const world = new World(random.int(2 ** 30));
  const members: Process[] = [];
  const uses: (() => Promise<void>)[] = [];
  const recorded: Sent[][] = [];
  const useAll = async (): Promise<void> => {
    for (const use of uses) await world.runtime.settle(use());
    await world.runtime.runFor(1500);
  };
  // One after the other, so that data is handed over.
  for (const name of ['first', 'second']) {
    const member = await world.runtime.settle(world.startOne(name));
    members.push(member);
    recorded.push(record(member.cluster, topics));
    uses.push(feature(member.cluster));
    await useAll();
  }
  await useAll();
  const samples = recorded.map((sent) => [
    ...sent,
    ...UNRECORDED.filter(({ topic }) => topics.test(topic)),
  ]);
  for (let left = MESSAGES; left > 0; left -= 1) {
    const at = random.int(2);
    const { cluster } = members[at] as Process;
    const to = (members[1 - at] as Process).cluster.self;
    const sent = samples[at] ?? [];
    // Rare topics get as many mutations as frequent ones.
    const topic = pick(random, [...new Set(sent.map((each) => each.topic))]);
    const { data, isRequest } = pick(
      random,
      sent.filter((each) => each.topic === topic),
    );
    if (isRequest) cluster.request(to, topic, mutated(data, random)).catch(ignoreOurs);
    else cluster.send(to, topic, mutated(data, random));
    await world.runtime.runFor(random.int(10));
  }
  await useAll();
  const failure = members
    .flatMap(({ log }) => log.lines)
    .find(({ fields }) => 'err' in fields && 'topic' in fields);
  assert(failure === undefined, `no handler throws: ${failure?.fields['err']}`);
  return { world, members };
}

/** The list of all that a member sends on `topics` from now on. */
function record(cluster: Cluster, topics: RegExp): Sent[] {
  const { messages } = hostOf(cluster, 'record');
  assert(messages instanceof Messenger, 'all features share one messenger');
  const sent: Sent[] = [];
  for (const method of ['send', 'multicast', 'request'] as const) {
    const original = messages[method];
    const tapped = (to: unknown, topic: string, data: unknown, ...rest: unknown[]): unknown => {
      if (topics.test(topic)) sent.push({ topic, data, isRequest: method === 'request' });
      return Reflect.apply(original, messages, [to, topic, data, ...rest]);
    };
    Object.assign(messages, { [method]: tapped });
  }
  return sent;
}

/** A refusal or a timeout is a valid outcome. */
function ignoreOurs(error: unknown): void {
  if (!(MlError.is(error) && /^ML_(CLUSTER_|TIMEOUT)/.test(error.code))) throw error;
}
