import { RingDesc, TOKEN_SPACE } from '@ml/ring/model';
import { type Random, seededRandom } from '@ml/runtime';
import { afterAll, beforeAll, expect, test } from 'vitest';

import {
  judgeKeys,
  judgeQueries,
  type ReplicationSnapshot,
} from '../../apps/server/src/verdicts/judgement.ts';
import { ownersOf } from '../../apps/server/src/verdicts/views/owners-view.ts';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { RingOracle } from '../harness/ring-oracle.ts';
import { compareRestarts } from '../harness/verdict-restarts.ts';
import {
  changed,
  LIMIT_MS,
  mask,
  RINGS,
  randomConfig,
  randomRing,
  replicationOf,
  ringBlock,
  seed,
} from '../harness/verdict-states.ts';

/** A ring as the product's source opens and asks it, written down apart from the server's tables. */
interface Use {
  readonly title: string;
  readonly key: string;
  /** The product's file, given the keys of the ring's own block. */
  readonly yaml: (ring: object) => object;
  readonly write: string;
  readonly read?: string;
  readonly needsOne?: (factor: number) => boolean;
  /** Queries need a replica of each key. */
  readonly readsKeys?: boolean;
}

const lifecycler = (ring: object): object => ({ ingester: { lifecycler: { ring } } });
const tempo = { key: 'collectors/ring', read: 'Read', needsOne: (factor: number) => factor === 2 };

const USES: readonly Use[] = [
  {
    title: 'Pyroscope ingesters',
    key: 'collectors/ring',
    yaml: (ring) => ({ pyroscopedb: {}, ...lifecycler(ring) }),
    write: 'Write',
    read: mask(['ACTIVE']),
  },
  {
    title: 'Mimir ingesters',
    key: 'collectors/ring',
    yaml: (ring) => ({ ingester: { ring } }),
    write: 'WriteNoExtend',
    read: mask(['ACTIVE', 'PENDING']),
  },
  {
    title: 'Mimir store-gateways',
    key: 'collectors/store-gateway',
    yaml: (ring) => ({ blocks_storage: {}, store_gateway: { sharding_ring: ring } }),
    write: mask(['ACTIVE'], ['JOINING']),
    needsOne: () => true,
    readsKeys: true,
  },
  {
    title: 'Loki ingesters',
    key: 'collectors/ring',
    yaml: (ring) => ({ schema_config: {}, ...lifecycler(ring) }),
    write: 'WriteNoExtend',
    read: 'Read',
  },
  {
    ...tempo,
    title: 'Tempo 2 ingesters',
    yaml: (ring) => ({ usage_report: {}, ...lifecycler(ring) }),
    write: 'Write',
  },
  {
    ...tempo,
    title: 'Tempo 2 ingesters without extend_writes',
    yaml: (ring) => ({
      usage_report: {},
      distributor: { extend_writes: false },
      ...lifecycler(ring),
    }),
    write: 'WriteNoExtend',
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
  '$title: failing keys, owners, queries and safe restarts are those of dskit',
  { timeout: LIMIT_MS },
  async (use) => {
    const before = { ...counts };
    for (let i = 0; i < RINGS; i++) {
      await compare(
        use,
        seededRandom(seed).fork(`${use.title} ${i}`),
        `state ${i} of seed ${seed}`,
      );
    }
    expect(counts.safe).toBeGreaterThan(before.safe);
    expect(counts.unsafe).toBeGreaterThan(before.unsafe);
  },
);

test('the owners of a key in a tenant’s shard, beside read-only instances, are those of dskit', {
  timeout: LIMIT_MS,
}, async () => {
  for (let i = 0; i < RINGS; i++) {
    const random = seededRandom(seed).fork(`shard ${i}`);
    const config = randomConfig(random, false);
    const desc = RingDesc.of(
      randomRing(random).instances.map((one, at) => one.with({ readOnly: at % 4 === 3 })),
    );
    const [size, token] = [random.int(7), random.int(TOKEN_SPACE)];
    const yaml = {
      ingester: { ring: ringBlock(config) },
      limits: { ingestion_tenant_shard_size: size },
    };
    const ours = ownerLine(replicationOf(yaml, 'collectors/ring', desc), token, 'shop');
    await oracle.ask({ type: 'open', desc, config, keys: [token] });
    const shards = [{ tenant: 'shop', size, lookbackMs: 0 }];
    const { lines = [] } = await oracle.ask(
      { type: 'shards', operations: ['WriteNoExtend'], shards, nowUnixMs: Date.now() },
      true,
    );
    expect(ours, `state ${i} of seed ${seed}`).toEqual(
      idsIn(lines.at(-1)?.replace(/^.*?: /, '') ?? ''),
    );
  }
});

test('Mimir’s queries skip instances that are read-only for longer than the lookback, as in dskit', {
  timeout: LIMIT_MS,
}, async () => {
  const read = mask(['ACTIVE', 'PENDING']);
  const shards = [{ tenant: 'shop', size: 0, lookbackMs: 13 * 3_600_000 }];
  for (let i = 0; i < RINGS; i++) {
    const random = seededRandom(seed).fork(`read-only ${i}`);
    const config = randomConfig(random, false);
    const nowUnixS = Math.floor(Date.now() / 1000);
    const times = [0, nowUnixS - 12 * 3600, nowUnixS - 14 * 3600];
    const desc = RingDesc.of(
      randomRing(random).instances.map((one) =>
        one.with({
          readOnly: random.int(3) === 0,
          readOnlyUpdatedUnixS: times[random.int(3)] ?? 0,
        }),
      ),
    );
    const ring = replicationOf({ ingester: { ring: ringBlock(config) } }, 'collectors/ring', desc);
    await oracle.ask({ type: 'open', desc, config, keys: [] });
    const { lines = [] } = await oracle.ask(
      { type: 'shards', operations: [read], shards, nowUnixMs: ring.unixMs },
      true,
    );
    expect(
      judgeQueries(ring, () => false),
      `state ${i} of seed ${seed}`,
    ).toBe(lines.at(-1)?.includes(': !') === false);
  }
});

async function compare(use: Use, random: Random, what: string): Promise<void> {
  const drawn = randomConfig(random, false);
  const config = { ...drawn, ignoreUnhealthy: use.needsOne?.(drawn.replicationFactor) === true };
  const desc = randomRing(random);
  const ring = replicationOf(use.yaml(ringBlock(config)), use.key, desc);
  // One key of each range between two tokens stands for the whole range.
  const keys = [...ring.inspection.tokenOwners.tokens];
  const shareOf = (at: number): number =>
    (((keys[(at + 1) % keys.length] ?? 0) - (keys[at] ?? 0)) >>> 0) / TOKEN_SPACE || 1;

  await oracle.ask({ type: 'open', desc, config: { ...config, ignoreUnhealthy: true }, keys });
  const serving = await owners(use, desc);
  await oracle.ask({ type: 'open', desc, config, keys });
  const now = await owners(use, desc);
  const lost = now.reduce((sum, ids, at) => sum + (ids === undefined ? shareOf(at) : 0), 0);
  expect(judgeKeys(ring, () => false).keys[0], what).toBeCloseTo(lost, 9);
  expect(
    keys.map((key) => ownerLine(ring, key)),
    what,
  ).toEqual(now);
  expect(
    judgeQueries(ring, () => false),
    what,
  ).toBe(use.readsKeys ? lost === 0 : await queriesWork(use, desc));

  const worksWithout = async (ids: readonly string[]): Promise<boolean> => {
    const stopped = changed(desc, ({ id }) => ids.includes(id), { heartbeatUnixS: 1 });
    const leaving = changed(desc, ({ id }) => ids.includes(id), { state: 'LEAVING' });
    const later = changed(stopped, ({ state }) => state === 'LEAVING', { heartbeatUnixS: 1 });
    const [down, draining, reads] = await Promise.all([
      owners(use, stopped),
      owners(use, leaving),
      queriesWork(use, later),
    ]);
    const keysWork = serving.every(
      (there, at) => !there?.some((id) => ids.includes(id)) || (down[at] && draining[at]),
    );
    return keysWork && reads !== false;
  };
  await compareRestarts({ ring, desc, what }, worksWithout, counts);
  counts.states++;
  counts.failing += Number(lost > 0);
}

/** What `Get` answers for each key; undefined where it fails. Requests are answered in order. */
async function owners(
  { write }: Use,
  desc: RingDesc,
): Promise<readonly (readonly string[] | undefined)[]> {
  const [, { lines = [] }] = await Promise.all([
    oracle.ask({ type: 'update', desc }),
    oracle.ask({ type: 'get', operation: write }, true),
  ]);
  return lines.map(idsIn);
}

/** Whether `GetReplicationSetForOperation` succeeds. */
async function queriesWork({ read }: Use, desc: RingDesc): Promise<boolean | undefined> {
  if (read === undefined) return undefined;
  const [, { lines = [] }] = await Promise.all([
    oracle.ask({ type: 'update', desc }),
    oracle.ask({ type: 'whole', operations: [read], zones: [], ids: [] }, true),
  ]);
  return lines.find((line) => line.startsWith('set for '))?.includes(': !') === false;
}

function idsIn(line: string): readonly string[] | undefined {
  return line.startsWith('!') ? undefined : line.replace(/ \|.*/, '').split(' ');
}

function ownerLine(
  ring: ReplicationSnapshot,
  token: number,
  tenant?: string,
): readonly string[] | undefined {
  const { walk, healthy, needed } = ownersOf('', ring, { key: `${token}`, hash: 'token', tenant });
  return healthy < needed
    ? undefined
    : walk.flatMap((step) => ('replica' in step && step.healthy ? step.id : []));
}
