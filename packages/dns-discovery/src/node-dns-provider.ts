import type { PromRegistry, Registerer } from '@ml/metrics';
import { type LogOption, loggerOf } from '@ml/runtime';
import { checkOptions, splitOptions, withoutUndefined } from '@ml/runtime/internal';
import { nodeRuntime } from '@ml/runtime/node';
import { DnsOptionsError } from './errors.ts';
import { type NodeResolverOptions, nodeResolver } from './node-resolver.ts';
import { DnsProvider } from './provider.ts';
import type { Resolver } from './resolver.ts';

/** Options of {@link createDnsProvider}. All are optional. */
export interface CreateDnsProviderOptions extends Omit<NodeResolverOptions, 'random'> {
  /**
   * How long to keep the last addresses of a name that no longer exists, in milliseconds. 0 drops them at once. While
   * lookups fail, the addresses are always kept. Default 10 minutes.
   */
  readonly keepLastGoodMs?: number | undefined;
  /** `console`, or a logger such as pino. `false`: no log. Default: warnings and errors go to `console`. */
  readonly log?: LogOption | undefined;
  /** Default: no metrics. */
  readonly metrics?: Registerer | PromRegistry | undefined;
  /** A custom resolver. The options about servers then have no effect. Default: {@link nodeResolver}. */
  readonly resolver?: Resolver | undefined;
}

/** All options. The compiler makes sure that none is missing. */
const OPTIONS: Readonly<Record<keyof CreateDnsProviderOptions, true>> = {
  servers: true,
  resolvConfPath: true,
  timeoutMs: true,
  attempts: true,
  keepLastGoodMs: true,
  log: true,
  metrics: true,
  resolver: true,
};

/**
 * Resolves names such as `dns+web.internal:80` with the system's resolver. Use one provider for all lookups of the same
 * names: it caches their last addresses. @throws {DnsOptionsError} when an option is unknown
 */
export function createDnsProvider(options: CreateDnsProviderOptions = {}): DnsProvider {
  checkOptions('createDnsProvider', options, OPTIONS, {
    refuse: (message) => new DnsOptionsError(message),
  });
  const { log, resolver, ...rest } = options;
  const [lookups, settings] = splitOptions(rest, {
    servers: true,
    resolvConfPath: true,
    timeoutMs: true,
    attempts: true,
  });
  const runtime = nodeRuntime({ log: loggerOf(log) });
  return new DnsProvider({
    ...withoutUndefined(settings),
    runtime,
    resolver: resolver ?? nodeResolver({ ...lookups, random: runtime.random }),
  });
}
