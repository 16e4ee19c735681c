import { PRODUCTS } from '@ml/server/internal';
import * as z from 'zod';
import { most } from '../../checks/ring-figures.ts';
import { SimUsageError } from '../../errors.ts';
import { type AskObserver, apiOf, type ObserverApi } from '../observer-api.ts';
import type { RingLoad } from './conditions.ts';
import type { KnownCluster, MeasuredAge } from './known-cluster.ts';

/** The parts of ml-server's API that advise reads. */
const clusterSchema = z.object({
  ring: z.object({
    name: z.string(),
    key: z.string(),
    zones: z.array(z.string()),
    heartbeatPeriodMs: z.number(),
    product: z.string().optional(),
    settings: z.array(z.object({ name: z.string(), source: z.string() })).default([]),
  }),
  rings: z.array(z.object({ key: z.string(), total: z.number() })),
  gossip: z
    .object({
      intervalMs: z.number(),
      nodes: z.number(),
      pushPullMs: z.number(),
      retransmitFactor: z.number(),
    })
    .optional(),
});
const instancesSchema = z.array(z.object({ tokens: z.number() }));
const membersSchema = z.array(z.object({ state: z.string() }));
const seriesSchema = z.object({
  stepMs: z.number(),
  oldestHeartbeatMs: z.array(z.number().nullable()),
});

/** Heartbeats have a resolution of one second. */
const MIN_PERIOD_MS = 1000;

/**
 * Asks an ml-server for its members, rings, zones and gossip settings.
 * @throws {SimUsageError}
 */
export async function observedCluster(get: AskObserver): Promise<KnownCluster> {
  const ask = apiOf(get);
  const loadOf = async (key: string): Promise<RingLoad> => {
    const { ring } = await ask(clusterSchema, 'cluster', key);
    const instances = await ask(instancesSchema, 'instances', key);
    const tokens =
      instances.reduce((sum, one) => sum + one.tokens, 0) / Math.max(1, instances.length);
    return {
      instances: instances.length,
      heartbeatPeriodMs: ring.heartbeatPeriodMs,
      tokens: Math.round(tokens),
    };
  };
  const { ring, rings, gossip } = await ask(clusterSchema, 'cluster');
  const members = await ask(membersSchema, 'members');
  const main = await loadOf(ring.key);
  if (main.instances === 0) {
    throw new SimUsageError(
      `the observer sees no instance in its main ring ${JSON.stringify(ring.name)}: see ml-server ring show`,
    );
  }
  const others = await Promise.all(
    rings.filter(({ key, total }) => key !== ring.key && total > 0).map(({ key }) => loadOf(key)),
  );
  // The instances of a ring of ml-servers announce their settings.
  const grafana =
    ring.product !== undefined ||
    !ring.settings.some(
      ({ name, source }) => name === 'heartbeat timeout' && ['members', 'default'].includes(source),
    );
  const knowsGossip = gossip !== undefined && (ring.product !== undefined || !grafana);
  const isAssumed = ring.settings.some(
    ({ name, source }) => name === 'heartbeat period' && source === 'assumed',
  );
  const measured = await measuredAge(ask);
  return {
    product: Object.values(PRODUCTS).find(({ title }) => title === ring.product)?.name,
    measured,
    conditions: {
      ...main,
      nodes: members.filter(({ state }) => state === 'alive' || state === 'suspect').length,
      zones: Math.max(1, ring.zones.length),
      grafana,
      otherRings: others.filter(({ heartbeatPeriodMs }) => heartbeatPeriodMs >= MIN_PERIOD_MS),
    },
    settings: knowsGossip ? { ...gossip, fanout: gossip.nodes } : {},
    notes: [
      `from the observer: ring ${JSON.stringify(ring.name)} with ${main.instances} instances, and ${others.length} other rings`,
      ...(measured
        ? []
        : ['the observer has reported no heartbeat age, so this advice rests on the model alone']),
      ...(knowsGossip
        ? []
        : ["the observer does not know the product's gossip settings: the defaults are assumed"]),
      ...(isAssumed
        ? ['the observer has not seen the heartbeat period yet: give --heartbeat-period']
        : []),
    ],
  };
}

async function measuredAge(ask: ObserverApi): Promise<MeasuredAge | undefined> {
  // An observer of an early release has no series.
  const series = await ask(seriesSchema, 'series').catch(() => undefined);
  const ages = series?.oldestHeartbeatMs.filter((ms) => ms !== null) ?? [];
  const latestMs = ages.at(-1);
  if (series === undefined || latestMs === undefined) return undefined;
  return { peakMs: most(ages), latestMs, overMs: ages.length * series.stepMs };
}
