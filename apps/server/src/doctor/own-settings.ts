import { kvContradictions } from '@ml/kv/internal';
import { clusterOptions } from '../config/flags/cluster.ts';
import { ringContradictions } from '../config/flags/instance.ts';
import type { ServerConfig } from '../config/server-config.ts';
import type { Diagnosis } from './diagnosis.ts';

/** Adds the contradictory settings that the node warns of at its start. It joins despite them, so they are never the cause. */
export function withContradictions(diagnosis: Diagnosis, config: ServerConfig): Diagnosis {
  const warnings = [
    ...kvContradictions(clusterOptions(config, '')),
    ...ringContradictions(config.ring),
  ];
  const own = warnings.map((detail) => ({ what: 'config', result: 'wrong', detail }) as const);
  return { ...diagnosis, checks: [...own, ...diagnosis.checks] };
}
