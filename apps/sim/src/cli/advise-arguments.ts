import { availableParallelism } from 'node:os';
import { defaultsOf } from '@ml/config';
import { SimUsageError } from '../errors.ts';
import type { Conditions } from '../studies/advise/conditions.ts';
import { MAX_NODES } from '../studies/advise/plan.ts';
import { simSection } from '../world/config.ts';
import { Flags, type FlagTable } from './flags.ts';

/** The arguments of `ml-sim advise`. */
export interface AdviseArguments {
  readonly conditions: Conditions;
  /** Bytes per second that a node may send; undefined for no limit. */
  readonly budgetS: number | undefined;
  /** Undefined: depends on the number of nodes. */
  readonly seeds: number | undefined;
  readonly workers: number;
  readonly json: string | undefined;
}

const DEFAULT_RTT_MS = 1;
const MAX_RTT_MS = 2000;
/** Heartbeats have a resolution of one second. */
const MIN_PERIOD_MS = 2000;
const MAX_PERIOD_MS = 300_000;
const MAX_LOSS = 0.5;
const MAX_TOKENS = 4096;
const DEFAULT_PERIOD_MS = 15_000;

/** The flags of `ml-sim advise`. */
export const adviseFlags: FlagTable = {
  nodes: { value: 'N', help: 'Number of nodes in the cluster. Required.' },
  zones: { value: 'N', help: 'Number of zones. Default 1.' },
  rtt: { value: '1ms', help: 'Round-trip time between two nodes. Default 1ms.' },
  'zone-rtt': { value: '2ms', help: 'Round-trip time between two zones. Default: as --rtt.' },
  loss: { value: '0.1%', help: 'Packet loss. Default 0%.' },
  bandwidth: {
    value: '50kB/s',
    help: 'Outbound bandwidth budget of each node. Default: no limit.',
  },
  'heartbeat-period': { value: '15s', help: 'Time between heartbeats. Default 15s.' },
  tokens: { value: 'N', help: 'Tokens of each instance. Default 128.' },
  grafana: { help: 'The nodes are Pyroscope, Mimir or Loki, and not ml-server.' },
  seeds: {
    value: 'N',
    help: 'Runs for each setting. Default: 1 to 5, and at least 3 for the best.',
  },
  workers: { value: 'N', help: 'Parallel runs. Default: one for each CPU core.' },
  json: { value: 'FILE', help: 'Write all measurements as JSON.' },
};

/** Reads the arguments of `advise`. @throws {SimUsageError} */
export function adviseArguments(argv: readonly string[]): AdviseArguments {
  const flags = new Flags('advise', argv, adviseFlags);
  if (flags.positionals.length > 0) {
    const given = JSON.stringify(flags.positionals.join(' '));
    throw new SimUsageError(`advise takes flags only, but got ${given}`);
  }
  const nodes = flags.number('nodes', { least: 2, most: MAX_NODES });
  if (nodes === undefined) {
    throw new SimUsageError('advise needs --nodes, the number of nodes in the cluster');
  }
  const zones = flags.number('zones', { least: 1, most: nodes }) ?? 1;
  const rtt = { least: 0, most: MAX_RTT_MS };
  const rttMs = flags.duration('rtt', rtt) ?? DEFAULT_RTT_MS;
  const zoneRttMs = flags.duration('zone-rtt', rtt);
  if (zoneRttMs !== undefined && zones === 1) {
    throw new SimUsageError('--zone-rtt applies to nodes in different zones: give --zones too');
  }
  const period = { least: MIN_PERIOD_MS, most: MAX_PERIOD_MS };
  return {
    conditions: {
      nodes,
      zones,
      rttMs,
      zoneRttMs: zoneRttMs ?? rttMs,
      loss: flags.share('loss', MAX_LOSS) ?? 0,
      heartbeatPeriodMs: flags.duration('heartbeat-period', period) ?? DEFAULT_PERIOD_MS,
      tokens:
        flags.number('tokens', { least: 1, most: MAX_TOKENS }) ??
        defaultsOf(simSection).ring.numTokens,
      grafana: flags.has('grafana'),
    },
    budgetS: flags.bytesPerSecond('bandwidth'),
    seeds: flags.number('seeds', { least: 1, most: 100 }),
    workers: flags.number('workers', { least: 1, most: 256 }) ?? availableParallelism(),
    json: flags.text('json'),
  };
}
