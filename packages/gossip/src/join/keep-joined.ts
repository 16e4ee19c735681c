import type { Runtime } from '@ml/runtime';
import {
  abortReason,
  LimitedLog,
  onAbort,
  timeoutSignal,
  untilAborted,
} from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import type { Memberlist } from '../api.ts';
import type { MemberEvent } from '../events.ts';
import { ATTEMPT_DELAY_MS } from './join-addresses.ts';
import { REJOIN_INTERVAL_MS } from './rejoiner.ts';
import { JoinSchedule } from './schedule.ts';
import type { Seeds } from './seeds.ts';

/** Time between two attempts, until a seed answers. */
const RETRY_MS = 5000;
/** How long the start waits for the first attempt, which continues after that. */
const START_LIMIT_MS = 10_000;
/** Time between two log lines that say that nobody answers. */
const LOG_INTERVAL_MS = 60_000;
const WHAT = 'the first join';

interface KeepJoinedOptions {
  readonly name: string;
  readonly runtime: Runtime;
  readonly seeds: Seeds;
  readonly retransmitFactor: number;
  /** Aborts the start, which closes the memberlist. */
  readonly signal: AbortSignal | undefined;
  readonly onEvent?: ((event: MemberEvent) => void) | undefined;
}

/**
 * Creates a memberlist without a store, and runs its {@link JoinSchedule} until it is closed. It never gives up, so the order
 * of starts does not matter. Resolves after the first attempt, whether it worked or not.
 */
export async function keepJoined(
  create: (hooks: {
    joining: JoinSchedule;
    onEvent(event: MemberEvent): void;
  }) => Promise<Memberlist>,
  options: KeepJoinedOptions,
): Promise<Memberlist> {
  const { runtime, seeds, signal } = options;
  const log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
  const closed = new AbortController();
  const ownAddress = (): string => formatAddress(memberlist.self.address);
  /** Undefined at first: the schedule asks for the members while the memberlist is still being created. */
  let created: Memberlist | undefined;
  const schedule = new JoinSchedule({
    ...options,
    signal: closed.signal,
    join: (addresses, wait) => memberlist.join(addresses, wait),
    members: () => created?.members() ?? [],
    unreachableAt: () => (memberlist.isReachable ? undefined : ownAddress()),
    isOwn: (address) => address === ownAddress(),
    // A memberlist without a store has no application data to copy from its seeds, so the start need not wait long for
    // slow ones.
    slowSeedMs: ATTEMPT_DELAY_MS,
    minJoinBackoffMs: RETRY_MS,
    maxJoinBackoffMs: RETRY_MS,
    maxJoinRetries: 0,
    rejoinMissingIntervalMs: REJOIN_INTERVAL_MS,
    onAttemptFailed: (err) => {
      if (memberlist.memberCount === 1)
        log.warn({ err }, 'no member answered the join: trying again');
    },
  });
  const memberlist: Memberlist = await create({
    joining: schedule,
    onEvent: (event) => {
      if (event.type === 'joined' && event.member.name !== options.name) schedule.onPeer();
      return options.onEvent?.(event); // the driver handles a rejection
    },
  });
  created = memberlist;
  onAbort(memberlist.closed, ({ reason }) => closed.abort(reason));
  const first = seeds.entries.length > 0 ? schedule.atStart() : Promise.resolve();
  // The rejection is ignored, because the first attempt rejects only when the memberlist is closed.
  first.then(() => schedule.inBackground()).catch(() => {});
  using limit = timeoutSignal(runtime, { limitMs: START_LIMIT_MS, what: WHAT, signal });
  await untilAborted(first, limit.signal, WHAT).catch((err: unknown) =>
    runtime.log.debug({ err }, 'starting before the join has finished'),
  );
  if (!signal?.aborted) return memberlist;
  closed.abort();
  await memberlist.shutdown();
  throw abortReason(signal, WHAT);
}
