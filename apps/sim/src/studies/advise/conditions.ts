import { seededRandom } from '@ml/runtime';
import { stringify } from 'yaml';
import { ms } from '../../format.ts';
import { LATE_MS } from '../late-heartbeat.ts';
import type { HeartbeatWindow } from '../sweep/heartbeat-watch.ts';

/** The cluster to simulate. Times in milliseconds. */
export interface Conditions {
  readonly nodes: number;
  /** Number of zones. Nodes are spread evenly over them. */
  readonly zones: number;
  /** Round trip between nodes of a zone. */
  readonly rttMs: number;
  /** Round trip between nodes of different zones. */
  readonly zoneRttMs: number;
  /** Fraction of segments that are lost. TCP sends them again, so that loss is a delay. */
  readonly loss: number;
  readonly heartbeatPeriodMs: number;
  /** Tokens of each instance. */
  readonly tokens: number;
  /** Whether the nodes spread changes as Pyroscope, Mimir and Loki do: later, and to random members. */
  readonly grafana: boolean;
  /** Instances of the measured ring. Only the model reads it. Default: one on each node. */
  readonly instances?: number | undefined;
  /** Further rings, whose heartbeats share the packets. Only the model reads it. Default: none. */
  readonly otherRings?: readonly RingLoad[] | undefined;
}

/** The heartbeats of one ring. */
export interface RingLoad {
  readonly instances: number;
  readonly heartbeatPeriodMs: number;
  readonly tokens: number;
}

/** Time for the cluster to settle after the last node has started. */
const SETTLE_MS = 5000;
/** The first `ml-server` waits 15 s for a running cluster. The others start after that, and join at once. */
const FOUNDING_MS = 17_000;
/** Latencies vary by this share. */
const JITTER = 0.2;
/** Number of nodes that the others join through. If they joined through all, each would do a push/pull with each. */
const SEED_NODES = 3;

/** A scenario, and the part of it that is measured. */
export interface ClusterScenario {
  readonly yaml: string;
  readonly window: HeartbeatWindow;
  readonly durationMs: number;
}

/**
 * A scenario in which nodes only send heartbeats. They start at random moments within one heartbeat period, so that their
 * heartbeats are spread over it as in a cluster that has run for long. Then `periods` heartbeat periods are measured.
 */
export function clusterScenario(conditions: Conditions, periods: number): ClusterScenario {
  const { nodes, zones, rttMs, zoneRttMs, loss, heartbeatPeriodMs, tokens, grafana } = conditions;
  const fromMs = (grafana ? 0 : FOUNDING_MS) + heartbeatPeriodMs + SETTLE_MS;
  const untilMs = fromMs + periods * heartbeatPeriodMs;
  // Heartbeats that have not arrived by then were missed by gossip.
  const durationMs = untilMs + LATE_MS;
  const names = Array.from({ length: zones }, (_, zone) => `zone-${zone + 1}`);
  const pairs = names.flatMap((from, index) => names.slice(index + 1).map((to) => ({ from, to })));
  const yaml = stringify({
    description: 'Servers that only send heartbeats.',
    nodes: names.map((zone, index) => ({
      count: Math.floor(nodes / zones) + (index < nodes % zones ? 1 : 0),
      ...(zones > 1 && { zone }),
      ...(grafana ? { gossip: { news_at_once: false } } : { started: false }),
    })),
    duration: ms(durationMs),
    // Samples take more time than the cluster itself, and are not needed to follow heartbeats.
    sample: ms(durationMs),
    ...(grafana
      ? { start: { spread: ms(heartbeatPeriodMs) } }
      : { timeline: startsOf(conditions) }),
    network: {
      latency: latencyOf(rttMs),
      loss,
      zones: pairs.map((pair) => ({ ...pair, latency: latencyOf(zoneRttMs), loss })),
    },
    config: {
      ring: { heartbeat_period: ms(heartbeatPeriodMs), num_tokens: tokens },
      memberlist: {
        join_members: Array.from(
          { length: Math.min(nodes, SEED_NODES) },
          (_, index) => `10.0.0.${index + 1}:7946`,
        ),
      },
    },
  });
  return { yaml, window: { fromMs, untilMs }, durationMs };
}

/** Servers that started together would end their wait together, and so send their heartbeats at the same moments. */
function startsOf({ nodes, heartbeatPeriodMs }: Conditions): readonly object[] {
  const random = seededRandom(nodes);
  return Array.from({ length: nodes }, (_, index) => ({
    at: ms(index === 0 ? 0 : FOUNDING_MS + random.int(heartbeatPeriodMs)),
    start: `node-${index}`,
  }));
}

function latencyOf(rttMs: number): object {
  const oneWay = rttMs / 2;
  return {
    distribution: 'uniform',
    min: ms(oneWay * (1 - JITTER)),
    max: ms(oneWay * (1 + JITTER)),
  };
}
