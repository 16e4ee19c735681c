import { randomInt } from 'node:crypto';

import { Operation } from '@ml/ring';
import { InstanceDesc, RingDesc, TOKEN_SPACE, Tokens } from '@ml/ring/model';
import { type Random, seededRandom } from '@ml/runtime';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { readConfig, readFlags } from '../apps/server/src/cli/read-config.ts';
import {
  type Case,
  judgeKeys,
  judgeQueries,
  judgeRestarts,
} from '../apps/server/src/verdicts/judgement.ts';
import { ownersOf } from '../apps/server/src/verdicts/owners-view.ts';
import { rulesOf } from '../apps/server/src/watch/ring-rules.ts';
import { inspect } from '../apps/server/src/watch/ring-watch.ts';
import { BUILD_LIMIT_MS, goBinary } from './harness/build.ts';
import { maskOperation, type OracleConfig, RingOracle } from './harness/ring-oracle.ts';

/** Ring states for each product. `ML_VERDICT_RINGS=1000` for a long run; `ML_VERDICT_SEED` repeats one. */
const RINGS = Number(process.env['ML_VERDICT_RINGS'] ?? 60);
const seed = Number(process.env['ML_VERDICT_SEED'] ?? randomInt(2 ** 32));
const LIMIT_MS = 900_000;
const SILENT_S = 7200;

const mask = (...operation: Parameters<typeof Operation.of>): string =>
  maskOperation(Operation.of(...operation).mask).name;

/** A ring as the product's source opens and asks it, written down apart from the server's tables. */
interface Use {
  readonly title: string;
  readonly key: string;
  /** The product's file, given the keys of the ring's own block. */
  readonly yaml: (ring: object) => object;
  readonly write: string;
  readonly read?: string;
  readonly needsOne?: (factor: number) => boolean;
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
    const ours = ownerLine(caseOf(yaml, 'collectors/ring', desc), token, 'shop');
    await oracle.ask({ type: 'open', desc, config, keys: [token] });
    const shards = [{ tenant: 'shop', size, lookbackMs: 0 }];
    const { lines } = await oracle.ask(
      { type: 'shards', operations: ['WriteNoExtend'], shards, nowUnixMs: Date.now() },
      true,
    );
    expect(ours, `state ${i} of seed ${seed}`).toEqual(
      idsIn(lines?.at(-1)?.replace(/^.*?: /, '') ?? ''),
    );
  }
});

async function compare(use: Use, random: Random, what: string): Promise<void> {
  const drawn = randomConfig(random, false);
  const config = { ...drawn, ignoreUnhealthy: use.needsOne?.(drawn.replicationFactor) === true };
  const desc = randomRing(random);
  const ring = caseOf(use.yaml(ringBlock(config)), use.key, desc);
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
  ).toBe(await queriesWork(use, desc));

  const healthy = desc.instances.filter(
    (one, at) => one.state === 'ACTIVE' && ring.inspection.isFresh(at, ring.unixMs),
  );
  const canRestart = async (ids: readonly string[]): Promise<boolean> => {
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
    return keysWork && reads !== false && ids.length < healthy.length;
  };
  const verdict = judgeRestarts(ring, () => false);
  const safe = await Promise.all(healthy.map(({ id }) => canRestart([id])));
  expect([...verdict.instances], what).toEqual(
    healthy.filter((_, at) => safe[at]).map(({ id }) => id),
  );
  for (const zone of verdict.zones) {
    const ids = healthy.filter((one) => one.zone === zone).map(({ id }) => id);
    expect(await canRestart(ids), `${zone} in ${what}`).toBe(true);
  }
  counts.states++;
  counts.failing += Number(lost > 0);
  counts.safe += verdict.instances.size;
  counts.unsafe += healthy.length - verdict.instances.size;
  counts.safeZones += verdict.zones.length;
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

function ownerLine(ring: Case, token: number, tenant?: string): readonly string[] | undefined {
  const { walk, healthy, needed } = ownersOf('', ring, { key: `${token}`, hash: 'token', tenant });
  return healthy < needed
    ? undefined
    : walk.flatMap((step) => ('replica' in step && step.healthy ? step.id : []));
}

/** The ring as a node judges it that was given this running configuration. */
function caseOf(yaml: object, key: string, desc: RingDesc): Case {
  const flags = readFlags(['-product.config=http://distributor']);
  const { config, knowledge } = readConfig(flags, {}, JSON.stringify(yaml, undefined, 1));
  const evidence = { told: [], hasZones: true, periodMs: undefined, hasPartitionRing: false };
  const rules = rulesOf(key, config.ring, knowledge, evidence);
  const unixMs = Date.now();
  return { rules, unixMs, inspection: inspect(desc, rules, unixMs) };
}

function ringBlock(config: OracleConfig): object {
  return {
    replication_factor: config.replicationFactor,
    zone_awareness_enabled: config.zoneAwarenessEnabled,
    heartbeat_timeout: `${config.heartbeatTimeoutMs}ms`,
  };
}

function randomConfig(random: Random, ignoreUnhealthy: boolean): OracleConfig {
  return {
    replicationFactor: [1, 2, 3, 3, 3, 5][random.int(6)] ?? 3,
    zoneAwarenessEnabled: random.int(2) === 0,
    heartbeatTimeoutMs: 600_000,
    excludedZones: [],
    ignoreUnhealthy,
  };
}

/** Up to 12 instances, from all healthy to a third in trouble or in a rollout. Healthy heartbeats are up to 2 minutes old. */
function randomRing(random: Random): RingDesc {
  const nowUnixS = Math.floor(Date.now() / 1000);
  const zones = [1, 2, 3, 3, 3, 5][random.int(6)] ?? 3;
  const troublePercent = [0, 8, 15, 35][random.int(4)] ?? 0;
  const tokens = 1 + random.int(6);
  return RingDesc.of(
    Array.from({ length: 1 + random.int(12) }, (_, i) => {
      const trouble = random.int(100) < troublePercent ? random.int(6) : -1;
      return InstanceDesc.of({
        id: `instance-${i}`,
        addr: `10.0.0.${i}:9095`,
        zone: `zone-${i % zones}`,
        state: (['LEAVING', 'LEAVING', 'JOINING', 'PENDING'] as const)[trouble] ?? 'ACTIVE',
        heartbeatUnixS: nowUnixS - (trouble === 0 || trouble > 3 ? SILENT_S : random.int(120)),
        tokens: Tokens.of(Array.from({ length: tokens }, () => random.int(TOKEN_SPACE))),
      });
    }),
  );
}

function changed(
  desc: RingDesc,
  isChosen: (one: InstanceDesc) => boolean,
  change: Parameters<InstanceDesc['with']>[0],
): RingDesc {
  return RingDesc.of(desc.instances.map((one) => (isChosen(one) ? one.with(change) : one)));
}
