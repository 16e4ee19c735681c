import { LimitedLog, type Runtime, sleep, timeoutSignal, untilAborted } from '@ml/runtime';
import { formatAddress } from '@ml/transport';
import { parseJoinAddress } from './join-address.ts';
import type { Memberlist, ResolveHost } from './memberlist.ts';

/** Time between two attempts of a member that is alone, and of one that is not. */
const ALONE_INTERVAL_MS = 5000;
const JOINED_INTERVAL_MS = 10_000;
/** How long the start waits for the first attempt, which continues after that. */
const START_LIMIT_MS = 10_000;
/** Time between two log lines that say that nobody answers. */
const LOG_INTERVAL_MS = 60_000;

/** What {@link keepJoined} needs. */
export interface KeepJoinedOptions {
  readonly runtime: Runtime;
  /** Looks up the seeds, as `host:port`. */
  readonly addresses: () => Promise<readonly string[]>;
  readonly resolveHost: ResolveHost;
  /** For seeds without a port. */
  readonly defaultPort: number;
}

/**
 * Joins the seeds, and keeps joining those that are not members. So the order of starts does not matter, and a seed that
 * restarts is found again. Resolves after the first attempt, whether it worked or not.
 */
export async function keepJoined(
  memberlist: Memberlist,
  options: KeepJoinedOptions,
): Promise<void> {
  const { runtime, addresses } = options;
  const { closed: signal } = memberlist;
  const log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
  const attempt = async (): Promise<void> => {
    try {
      const seeds = await addresses();
      const isAlone = memberlist.memberCount === 1;
      await memberlist.join(isAlone ? seeds : await missing(seeds, memberlist, options), {
        signal,
      });
    } catch (err) {
      if (signal.aborted || memberlist.memberCount > 1) return;
      log.warn({ err }, 'no member answered the join: trying again');
    }
  };
  const first = attempt();
  const repeat = async (): Promise<void> => {
    await first;
    for (;;) {
      const waitMs = memberlist.memberCount === 1 ? ALONE_INTERVAL_MS : JOINED_INTERVAL_MS;
      await sleep(runtime, waitMs, { signal });
      await attempt();
    }
  };
  // Ends when the memberlist is closed.
  repeat().catch(() => {});
  using limit = timeoutSignal(runtime, { limitMs: START_LIMIT_MS, what: 'the first join' });
  await untilAborted(first, limit.signal, 'the first join').catch((err: unknown) =>
    runtime.log.debug({ err }, 'starting before the join has finished'),
  );
}

/** The addresses of seeds at which there is no member. */
async function missing(
  seeds: readonly string[],
  memberlist: Memberlist,
  { resolveHost, defaultPort }: KeepJoinedOptions,
): Promise<readonly string[]> {
  const resolved = await Promise.allSettled(
    seeds.map(async (seed) => {
      const { host, port } = parseJoinAddress(seed, defaultPort);
      const ips = await resolveHost(host, { signal: memberlist.closed });
      return ips.map((ip) => formatAddress({ host: ip, port }));
    }),
  );
  const known = new Set(memberlist.members().map(({ address }) => formatAddress(address)));
  return resolved
    .flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
    .filter((address) => !known.has(address));
}
