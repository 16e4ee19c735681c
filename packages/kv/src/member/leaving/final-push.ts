import type { Member, Memberlist } from '@ml/gossip';
import { gossipPortOf } from '@ml/gossip/internal';
import { errorMessage, MlError, type Runtime, sleep, throwIfAborted } from '@ml/runtime';
import { timeoutSignal, untilAborted } from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import { beaconsCodec } from '../../codecs/beacons.ts';
import { resetsCodec } from '../../counters/reset-shares.ts';
import { withLastingLeases } from '../../ephemeral/leases.ts';
import { HandoverError } from '../../errors.ts';
import type { KvStore } from '../../store/store.ts';
import { inTurns } from '../../store/turns.ts';
import { Unconfirmed } from '../../store/unconfirmed.ts';
import type { Differences, DigestExchange } from '../../sync/digest-exchange.ts';
import { holdsValues } from '../../sync/protocol.ts';

/** After this time the next peer is asked as well. Otherwise a peer that hangs would use up the whole timeout. */
const HEDGE_MS = 1000;
/** The first pass covers the whole store. Each further pass covers the keys that were written during the previous pass. */
const MAX_PASSES = 4;
/** The wait after a round without progress. It doubles each time. */
const FIRST_WAIT_MS = 50;
/**
 * How many rounds without progress are tried before giving up. Peers that are gone or refuse a value should not hold up
 * a shutdown.
 */
const MAX_IDLE_ROUNDS = 4;
/**
 * Replaces `MAX_IDLE_ROUNDS` once a peer has aborted one of our streams. A peer limits the CPU time that it spends on
 * each address, and aborts streams for a few seconds after a burst of our messages has used that time up. G-57
 */
const MAX_BUSY_ROUNDS = 10;
const MAX_WAIT_MS = 2000;
/**
 * If one peer lacks `BURST_ITEMS` items, gossip has probably lost a burst of changes, and other peers lack them too.
 * The state is then pushed to up to `BURST_PEERS` peers as well.
 */
const BURST_ITEMS = 256;
const BURST_PEERS = 5;
const WHAT = 'the final push of the store';

type Snapshot = ReturnType<KvStore['shared']>;

interface FinalPushParts {
  readonly memberlist: Memberlist;
  readonly store: KvStore;
  readonly digests: Pick<DigestExchange, 'exchangeKeys'>;
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
}

/**
 * Pushes the store to peers until their digests or states show all of it. Gossip is not enough: queues on both sides drop
 * changes, and nothing is acknowledged. Never rejects.
 *
 * Call it after this member has announced its leave. Only a peer that has not announced a leave of its own can confirm
 * a write. Otherwise two members that leave together could confirm each other's writes, which would then be lost with
 * both. The push covers the writes of other members too, because one that left earlier may have relied on this member's
 * confirmation. K-66
 */
export async function finalPush(
  parts: FinalPushParts,
  limitMs: number,
): Promise<HandoverError | undefined> {
  using limit = timeoutSignal(parts.runtime, { limitMs, what: WHAT, signal: parts.signal });
  const { store } = parts;
  const skipped = [beaconsCodec.id];
  // Only a member that holds values can confirm the record of deleted counters (the resets).
  if (!others(parts.memberlist).some(holdsValues)) skipped.push(resetsCodec.id);
  const shared = (): Snapshot =>
    store
      .shared()
      .filter(([, { codecId }]) => !skipped.includes(codecId))
      .flatMap((pair) => withLastingLeases(pair, parts.runtime.clock.unixMs()));
  let entries = shared();
  store.outbox.takeLateKeys();
  for (let pass = 0; pass < MAX_PASSES && entries.length > 0; pass++) {
    const error = await new FinalPush({ ...parts, signal: limit.signal }, entries).run();
    if (error !== undefined) return error;
    const late = store.outbox.takeLateKeys();
    entries = shared().filter(([key]) => late.has(key));
  }
  if (entries.length === 0) return undefined;
  const keys = entries.map(([key]) => key);
  return new HandoverError(keys, 'they are still being written; stop writing before leave()');
}

function others(memberlist: Memberlist): readonly Member[] {
  return memberlist.members().filter(({ name }) => name !== memberlist.self.name);
}

class FinalPush {
  readonly #parts: FinalPushParts;
  readonly #keys: readonly string[];
  readonly #unconfirmed: Unconfirmed;
  /**
   * The peers, in the order in which they are asked. Several are needed, because a peer may be down, be an observer or
   * lack a codec.
   */
  readonly #members: readonly Member[];
  readonly #pushedTo = new Set<Member>();
  readonly #asking = new Map<Member, Promise<unknown>>();
  #wasBurst: boolean = false;
  #maxRounds = MAX_IDLE_ROUNDS;
  #problem = 'no other member is left';

  constructor(parts: FinalPushParts, entries: Snapshot) {
    const { store, memberlist, runtime } = parts;
    this.#parts = parts;
    this.#unconfirmed = new Unconfirmed(entries, store, 'whole');
    this.#keys = this.#unconfirmed.keys();
    const rank = ({ state }: Member): number => Number(state !== 'alive');
    this.#members = runtime.random
      .shuffle(others(memberlist))
      .toSorted((a, b) => rank(a) - rank(b));
  }

  async run(): Promise<HandoverError | undefined> {
    try {
      await this.#confirmAll();
    } catch (error) {
      this.#problem = errorMessage(error);
    }
    const behind = this.#peers()
      .slice(0, this.#wasBurst ? BURST_PEERS : 0)
      .filter((peer) => !this.#pushedTo.has(peer) && !this.#asking.has(peer));
    await Promise.allSettled(
      behind.map(async (peer) => (await this.#exchange(peer, this.#keys)) ?? this.#pushAll(peer)),
    );
    const keys = this.#unconfirmed.keys();
    return keys.length === 0 ? undefined : new HandoverError(keys, this.#problem);
  }

  /** @throws the reason of the signal */
  async #confirmAll(): Promise<void> {
    const { runtime, signal } = this.#parts;
    let idleRounds = 0;
    while (this.#peers().length > 0) {
      const before = this.#unconfirmed.size;
      for (const peer of this.#peers()) {
        await this.#askHedged(peer);
        if (this.#unconfirmed.size === 0) return;
      }
      idleRounds = this.#unconfirmed.size < before ? 0 : idleRounds + 1;
      if (idleRounds >= this.#maxRounds && this.#asking.size === 0) return;
      await sleep(runtime, Math.min(FIRST_WAIT_MS * 2 ** idleRounds, MAX_WAIT_MS), { signal });
    }
  }

  /** Waits for at most {@link HEDGE_MS}, but a later answer still counts. @throws the reason of the signal */
  async #askHedged(peer: Member): Promise<void> {
    const { runtime, signal } = this.#parts;
    const asking = this.#asking.getOrInsertComputed(peer, () =>
      this.#ask(peer).then(() => this.#asking.delete(peer)),
    );
    using hedge = timeoutSignal(runtime, { limitMs: HEDGE_MS, what: WHAT, signal });
    await Promise.allSettled([untilAborted(asking, hedge.signal, WHAT)]);
    throwIfAborted(signal, WHAT);
  }

  /** Never rejects. */
  async #ask(peer: Member): Promise<void> {
    try {
      const differences = await this.#exchange(peer, this.#unconfirmed.keys());
      if (!(await this.#lacksSome(peer, differences))) return;
      if (differences === undefined) await this.#pushAll(peer);
      this.#pushedTo.add(peer);
      // Asks again to confirm the push. The answer to the push itself proves nothing, because a peer answers a
      // push/pull before it merges it.
      const rest = differences && (await this.#exchange(peer, this.#unconfirmed.keys()));
      await this.#lacksSome(peer, rest);
    } catch (error) {
      if (this.#parts.signal.aborted) return;
      this.#problem = errorMessage(error);
      const cause = MlError.is(error, 'ML_GOSSIP_JOIN') ? error.cause : error;
      if (MlError.is(cause, 'ML_GOSSIP_EXCHANGE')) this.#maxRounds = MAX_BUSY_ROUNDS;
    }
  }

  /** Pushes and pulls only what differs. Returns undefined if the peer needs full states. */
  #exchange(peer: Member, keys: readonly string[]): Promise<Differences | undefined> {
    const { memberlist, digests, signal } = this.#parts;
    const exchange = (request: Uint8Array): Promise<Uint8Array> =>
      gossipPortOf(memberlist).pullState(peer, { request, withMembers: true });
    return untilAborted(digests.exchangeKeys(peer, keys, exchange), signal, WHAT);
  }

  /**
   * Marks what the peer holds as confirmed, and returns whether it lacks anything. Without `differences`, it pulls the
   * peer's full state to find that out.
   */
  async #lacksSome(peer: Member, differences: Differences | undefined): Promise<boolean> {
    const { memberlist, runtime, signal } = this.#parts;
    const state =
      differences?.pairs ??
      (await untilAborted(gossipPortOf(memberlist).pullState(peer), signal, WHAT));
    // Checks again, because the member list in the peer's answer tells whether the peer has left.
    if (!this.#stays(peer)) return false;
    if (differences) this.#unconfirmed.narrow(differences.items);
    const lacking = await inTurns(
      runtime,
      this.#unconfirmed.confirm(state, runtime.clock.unixMs()),
    );
    this.#wasBurst ||= lacking >= BURST_ITEMS;
    this.#problem = `${peer.name} did not store them: it is an observer, lacks their codec or is full`;
    return lacking > 0;
  }

  async #pushAll(peer: Member): Promise<void> {
    const { memberlist, signal } = this.#parts;
    await memberlist.join([formatAddress(peer.address)], { signal });
  }

  #peers(): readonly Member[] {
    return this.#members.filter((peer) => this.#stays(peer));
  }

  #stays({ name }: Member): boolean {
    const state = this.#parts.memberlist.member(name)?.state;
    return state === 'alive' || state === 'suspect';
  }
}
