import { Operation } from '@ml/ring';
import { InstanceDesc, RingDesc, TOKEN_SPACE, Tokens } from '@ml/ring/model';
import type { Random } from '@ml/runtime';

import { type Loaded, readConfig, readFlags } from '../../apps/server/src/cli/read-config.ts';
import type { ReplicationSnapshot } from '../../apps/server/src/verdicts/judgement.ts';
import { rulesOf } from '../../apps/server/src/watch/ring-rules.ts';
import { inspect } from '../../apps/server/src/watch/ring-watch.ts';
import { maskOperation, type OracleConfig } from './ring-oracle.ts';

/** Ring states for each product. `ML_VERDICT_RINGS=1000` for a long run; `ML_VERDICT_SEED` draws others. */
export const RINGS: number = Number(process.env['ML_VERDICT_RINGS'] ?? 60);
export const seed: number = Number(process.env['ML_VERDICT_SEED'] ?? 1);
export const LIMIT_MS = 900_000;
const SILENT_S = 7200;

export const mask = (...operation: Parameters<typeof Operation.of>): string =>
  maskOperation(Operation.of(...operation).mask).name;

/** Reading a configuration takes longer than judging a ring. */
const loaded = new Map<string, Loaded>();

/** The ring as a node judges it that was given this running configuration. */
export function replicationOf(yaml: object, key: string, desc: RingDesc): ReplicationSnapshot {
  const text = JSON.stringify(yaml, undefined, 1);
  const read =
    loaded.get(text) ?? readConfig(readFlags(['-product.config=http://distributor']), {}, text);
  loaded.set(text, read);
  const { config, knowledge } = read;
  const evidence = { told: [], hasZones: true, periodMs: undefined, hasPartitionRing: false };
  const rules = rulesOf(key, config.ring, knowledge, evidence);
  const unixMs = Date.now();
  return { rules, unixMs, inspection: inspect(desc, rules, unixMs) };
}

export function ringBlock(config: OracleConfig): object {
  return {
    replication_factor: config.replicationFactor,
    zone_awareness_enabled: config.zoneAwarenessEnabled,
    heartbeat_timeout: `${config.heartbeatTimeoutMs}ms`,
  };
}

export function randomConfig(random: Random, ignoreUnhealthy: boolean): OracleConfig {
  return {
    replicationFactor: [1, 2, 3, 3, 3, 5][random.int(6)] ?? 3,
    zoneAwarenessEnabled: random.int(2) === 0,
    heartbeatTimeoutMs: 600_000,
    excludedZones: [],
    ignoreUnhealthy,
  };
}

/** Up to 12 instances, from all healthy to a third in trouble or in a rollout. Healthy heartbeats are up to 2 minutes old. */
export function randomRing(random: Random): RingDesc {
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

export function changed(
  desc: RingDesc,
  isChosen: (one: InstanceDesc) => boolean,
  change: Parameters<InstanceDesc['with']>[0],
): RingDesc {
  return RingDesc.of(desc.instances.map((one) => (isChosen(one) ? one.with(change) : one)));
}
