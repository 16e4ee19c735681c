import { type RingDesc, TOKEN_SPACE, Tokens } from '@ml/ring/model';
import { OwnerDesc, PartitionDesc, PartitionRing, PartitionRingDesc } from '@ml/ring/partition';
import { type Random, seededRandom } from '@ml/runtime';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { ProblemError } from '../../apps/server/src/contract/problem.ts';
import {
  judgeQueries,
  type ReplicationSnapshot,
} from '../../apps/server/src/verdicts/judgement.ts';
import { ownersOf } from '../../apps/server/src/verdicts/views/owners-view.ts';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { RingOracle, type WantedShard } from '../harness/ring-oracle.ts';
import { compareRestarts } from '../harness/verdict-restarts.ts';
import {
  changed,
  LIMIT_MS,
  mask,
  RINGS,
  randomConfig,
  randomRing,
  replicationOf,
  seed,
} from '../harness/verdict-states.ts';

const HOUR_MS = 3_600_000;
const TIMEOUT = { heartbeat_timeout: '10m' };
/** The numbers of dskit's `PartitionState`. */
const [PENDING, ACTIVE, INACTIVE] = [1, 2, 3];

/** How a product's source reads its partition ring, written down apart from the server's tables. */
interface Use {
  readonly title: string;
  /** Of the ring of the owners. */
  readonly key: string;
  readonly yaml: (shardSize: number) => object;
  readonly read: string;
  /** Absent: queriers take the whole ring, not a shard with a lookback. */
  readonly lookbackMs?: number;
}

const USES: readonly Use[] = [
  {
    title: 'Mimir with ingest storage',
    key: 'collectors/ring',
    yaml: (size) => ({
      ingest_storage: { enabled: true },
      ingester: { ring: TIMEOUT },
      limits: { ingestion_partitions_tenant_shard_size: size },
    }),
    read: mask(['ACTIVE', 'PENDING']),
    lookbackMs: 13 * HOUR_MS,
  },
  {
    title: 'Loki on Kafka',
    key: 'collectors/ring',
    yaml: (size) => ({
      distributor: { ingester_writes_enabled: false },
      ingester: { lifecycler: { ring: TIMEOUT } },
      limits_config: { ingestion_partitions_tenant_shard_size: size },
    }),
    read: 'Read',
    lookbackMs: 3 * HOUR_MS,
  },
  {
    title: 'Tempo 3',
    key: 'collectors/live-store',
    yaml: (size) => ({
      multitenancy_enabled: true,
      live_store: { ring: TIMEOUT },
      overrides: { defaults: { ingestion: { tenant_shard_size: size } } },
    }),
    read: 'Read',
  },
];

let oracle: RingOracle;
const counts = { states: 0, failing: 0, safe: 0, unsafe: 0, safeZones: 0 };

beforeAll(async () => {
  await goBinary('ringdiff');
  oracle = await RingOracle.start();
}, BUILD_LIMIT_MS);

afterAll(async () => {
  process.stdout.write(`ML_VERDICT_SEED=${seed} ${JSON.stringify(counts)}\n`);
  await oracle[Symbol.asyncDispose]();
});

test.each(USES)(
  '$title: partitions of keys, queries and safe restarts are those of dskit',
  { timeout: LIMIT_MS },
  async (use) => {
    const before = { ...counts };
    for (let i = 0; i < RINGS; i++) {
      const random = seededRandom(seed).fork(`${use.title} ${i}`);
      await compare(use, random, `state ${i} of seed ${seed}`);
    }
    for (const name of ['failing', 'safe', 'unsafe'] as const) {
      expect(counts[name], name).toBeGreaterThan(before[name]);
    }
  },
);

async function compare(use: Use, random: Random, what: string): Promise<void> {
  const desc = randomRing(random);
  const partitions = randomPartitions(random, desc);
  const size = random.int(4);
  const ring = {
    ...replicationOf(use.yaml(size), use.key, desc),
    partitions: new PartitionRing(partitions),
  };
  // A key that equals a token belongs to the next one.
  const keys = partitions.partitions.flatMap(({ tokens }) => [...tokens].slice(0, 1));
  keys.push(...Array.from({ length: 4 }, () => random.int(TOKEN_SPACE)));
  await oracle.ask({ type: 'open', desc, config: randomConfig(random, false), keys });
  const ask = async (instances: RingDesc, shard?: WantedShard): Promise<readonly string[]> => {
    const shards = shard === undefined ? ([] as const) : ([shard] as const);
    const nowUnixMs = ring.unixMs;
    const [, { lines = [] }] = await Promise.all([
      oracle.ask({ type: 'update', desc: instances }),
      oracle.ask({ type: 'partitions', partitions, operation: use.read, shards, nowUnixMs }, true),
    ]);
    return lines;
  };
  const { lookbackMs } = use;
  const readShard = lookbackMs === undefined ? undefined : { tenant: '', size: 0, lookbackMs };
  const queriesWork = async (instances: RingDesc): Promise<boolean> =>
    (await ask(instances, readShard))[0] === 'work';

  const [, ...owners] = await ask(desc, { tenant: 'shop', size, lookbackMs: 0 });
  expect(
    keys.map((key) => ownerLine(ring, key)),
    what,
  ).toEqual(owners);
  const works = await queriesWork(desc);
  expect(
    judgeQueries(ring, () => false),
    what,
  ).toBe(works);

  const worksWithout = async (ids: readonly string[]): Promise<boolean> => {
    const later = changed(desc, ({ id, state }) => ids.includes(id) || state === 'LEAVING', {
      heartbeatUnixS: 1,
    });
    return await queriesWork(later);
  };
  await compareRestarts({ ring, desc, what }, worksWithout, counts);
  counts.states++;
  counts.failing += Number(!works);
}

function ownerLine(ring: ReplicationSnapshot, token: number): string {
  try {
    const { partition, walk } = ownersOf('', ring, {
      key: `${token}`,
      hash: 'token',
      tenant: 'shop',
    });
    const ids = walk.flatMap((step) => ('replica' in step && step.healthy ? step.id : []));
    return `${partition}: ${ids.join(' ')}`;
  } catch (error) {
    if (error instanceof ProblemError) return '! no active partition';
    throw error;
  }
}

/**
 * Partitions with one to three owners, as during a scale-up or scale-down: some are pending or inactive, have no owner,
 * or have one that is not in the ring. No change of state is within an hour of a lookback.
 */
function randomPartitions(random: Random, { instances }: RingDesc): PartitionRingDesc {
  const nowUnixS = Math.floor(Date.now() / 1000);
  const owned = Math.ceil(instances.length / (1 + random.int(3)));
  const partitions = Array.from({ length: owned + Number(random.int(4) === 0) }, (_, id) => {
    const state = [PENDING, INACTIVE, INACTIVE][random.int(id < owned ? 12 : 4)] ?? ACTIVE;
    return new PartitionDesc({
      id,
      stateCode: state,
      stateUnixS: nowUnixS - 3600 * ([1, 8, 20][random.int(3)] ?? 1),
      tokens: Tokens.normalised(Uint32Array.from({ length: 4 }, () => random.int(TOKEN_SPACE))),
    });
  });
  const ids = [...instances.map(({ id }) => id), 'forgotten'];
  const owners = ids.map((id, at) => new OwnerDesc({ id, partitionId: at % owned }));
  return PartitionRingDesc.of(partitions, owners);
}
