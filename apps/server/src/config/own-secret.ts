import { readFileSync, statSync } from 'node:fs';
import { decodeFile } from '@ml/config';
import { hideSecret } from '@ml/transport/internal/node';
import type { ServerConfig } from './server-config.ts';

export const SECRET_VARIABLE = 'ML_CLUSTER_SECRET';

/** The seeds with asterisks in place of the node's secret, which would otherwise reach logs, pages and name servers. */
export function seedsWithoutSecret(
  seeds: readonly string[],
  { secret }: ServerConfig,
  env: NodeJS.ProcessEnv,
): readonly string[] {
  const secrets = [env[SECRET_VARIABLE], peek(secret.file)];
  return seeds.map((seed) => hideSecret(seed, secrets));
}

/** The configuration with {@link seedsWithoutSecret}. */
export function configWithoutSecret(config: ServerConfig, env: NodeJS.ProcessEnv): ServerConfig {
  const { joinMembers, rejoinSeedNodes } = config.memberlist;
  const memberlist = {
    ...config.memberlist,
    joinMembers: seedsWithoutSecret(joinMembers, config, env),
    ...(rejoinSeedNodes && { rejoinSeedNodes: seedsWithoutSecret(rejoinSeedNodes, config, env) }),
  };
  return { ...config, memberlist };
}

function peek(path: string): string | undefined {
  try {
    // A pipe can be read only once, and the transport needs its contents.
    return statSync(path).isFile() ? decodeFile(readFileSync(path)) : undefined;
  } catch {
    // The start reports a file that cannot be read.
    return undefined;
  }
}
