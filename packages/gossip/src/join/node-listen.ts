import { joinEntries, type Resolver } from '@ml/dns-discovery';
import { nodeResolver } from '@ml/dns-discovery/node';
import { noMetrics, type PromRegistry, type Registerer, registererOf } from '@ml/metrics';
import { type Runtime, splitOptions } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import { type ListenOptions, listen, listenOptions } from '@ml/transport/node';
import { seedIps, withSkippedPorts } from './advertise.ts';

/** Without the option `port`, `listen` takes the first free one from here on. */
const FIRST_PORT = 7946;

/** The options that `joinMemberlist`, `joinKv` and `joinCluster` share. */
interface JoinOptions extends ListenOptions {
  readonly join?: string | readonly string[];
  readonly label?: string;
  readonly resolver?: Resolver;
  readonly metrics?: Registerer | PromRegistry;
}

/**
 * The first step of the `join…` functions: listens, with the address at which the seeds reach this member, and returns the
 * entries to join. Takes all options of its caller, already checked. @throws as `listen`
 */
export async function listenToJoin(
  options: JoinOptions,
  runtime: Runtime,
): Promise<{
  readonly transport: Transport;
  readonly resolver: Resolver;
  readonly join: readonly string[];
  readonly metrics: Registerer;
}> {
  const { port, advertise, label, secret } = options;
  const metrics = registererOf(options.metrics || noMetrics, label);
  const resolver = options.resolver ?? nodeResolver({ random: runtime.random.fork('dns') });
  const entries = joinEntries([options.join ?? []].flat());
  const [listening] = splitOptions(options, listenOptions);
  const seeds = (): Promise<readonly string[]> => seedIps(entries, { runtime, resolver });
  const transport = await listen({ ...listening, runtime, metrics, seeds });
  // Only a label or a secret keeps this member out of another service's cluster on a port that nobody listed.
  const mayWiden = port === undefined && advertise === undefined && Boolean(label || secret);
  const own = transport.advertised.port;
  const join = mayWiden ? withSkippedPorts(entries, { first: FIRST_PORT, own }) : entries;
  return { transport, resolver, join, metrics };
}
