import type { Member, Memberlist } from '@ml/gossip';
import {
  errorMessage,
  MlError,
  type Runtime,
  sleep,
  timeoutSignal,
  untilAborted,
} from '@ml/runtime';
import { formatAddress } from '@ml/transport';
import { beaconsCodec } from '../codecs/beacons.ts';
import { HandoverError } from '../errors.ts';
import type { KvStore } from '../store/store.ts';
import { Unconfirmed } from '../store/unconfirmed.ts';

/** Peers that are asked. More than one, as some may be down, be observers or lack a codec. */
const MAX_PEERS = 5;
/** The wait after a round without progress. It doubles each time. */
const FIRST_WAIT_MS = 50;
/** Such rounds before giving up. Peers that are gone or refuse a value should not hold up a shutdown. */
const MAX_IDLE_ROUNDS = 4;
/** The same if a peer cuts its streams, as it does for a few seconds after a burst has used up our CPU budget. G-57 */
const MAX_BUSY_ROUNDS = 10;
const MAX_WAIT_MS = 2000;
/** If one peer lacks this many items, gossip has lost a burst, and the other peers get our state too. */
const BURST_ITEMS = 256;
const WHAT = 'the handover';

interface HandoverParts {
  readonly memberlist: Memberlist;
  readonly store: KvStore;
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
}

/**
 * Pushes the store to peers until their full states show all of it. Gossip is not enough: queues on both sides drop
 * changes, and nothing is acknowledged. Never rejects.
 *
 * Call it after the leave is announced, and it counts only peers that have not announced theirs. Otherwise two members that
 * leave together could confirm each other's writes. For the same reason it covers the writes of others too. K-66
 */
export async function handOver(
  parts: HandoverParts,
  limitMs: number,
): Promise<HandoverError | undefined> {
  using limit = timeoutSignal(parts.runtime, { limitMs, what: WHAT, signal: parts.signal });
  return await new Handover({ ...parts, signal: limit.signal }).run();
}

class Handover {
  readonly #parts: HandoverParts;
  readonly #unconfirmed: Unconfirmed;
  /** In the order in which they are asked. */
  readonly #members: readonly Member[];
  readonly #pushedTo = new Set<Member>();
  #wasBurst: boolean = false;
  #maxRounds = MAX_IDLE_ROUNDS;
  #problem = 'no other member is left';

  constructor(parts: HandoverParts) {
    const { store, memberlist, runtime } = parts;
    this.#parts = parts;
    const entries = store.shared().filter(([, { codecId }]) => codecId !== beaconsCodec.id);
    this.#unconfirmed = new Unconfirmed(entries, store.codecs);
    const others = memberlist.members().filter(({ name }) => name !== memberlist.self.name);
    const rank = ({ state }: Member): number => Number(state !== 'alive');
    this.#members =
      entries.length === 0
        ? []
        : runtime.random.shuffle(others).toSorted((a, b) => rank(a) - rank(b));
  }

  async run(): Promise<HandoverError | undefined> {
    try {
      await this.#confirmAll();
    } catch (error) {
      this.#problem = errorMessage(error);
    }
    const behind = this.#wasBurst ? this.#peers().filter((peer) => !this.#pushedTo.has(peer)) : [];
    await Promise.allSettled(behind.map((peer) => this.#push(peer)));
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
        await this.#ask(peer);
        if (this.#unconfirmed.size === 0) return;
      }
      idleRounds = this.#unconfirmed.size < before ? 0 : idleRounds + 1;
      if (idleRounds >= this.#maxRounds) return;
      await sleep(runtime, Math.min(FIRST_WAIT_MS * 2 ** idleRounds, MAX_WAIT_MS), { signal });
    }
  }

  async #ask(peer: Member): Promise<void> {
    try {
      if (!(await this.#needsPush(peer))) return;
      await this.#push(peer);
      // A peer answers a push/pull before it merges it.
      await this.#needsPush(peer);
    } catch (error) {
      if (this.#parts.signal.aborted) throw error;
      this.#problem = errorMessage(error);
      const cause = MlError.is(error, 'ML_GOSSIP_JOIN') ? error.cause : error;
      if (MlError.is(cause, 'ML_GOSSIP_EXCHANGE')) this.#maxRounds = MAX_BUSY_ROUNDS;
    }
  }

  async #needsPush(peer: Member): Promise<boolean> {
    const { memberlist, runtime, signal } = this.#parts;
    const state = await untilAborted(memberlist.pullState(peer), signal, WHAT);
    // The answer also says whether the peer has left.
    if (!this.#stays(peer)) return false;
    const lacking = this.#unconfirmed.confirm(state, runtime.clock.unixMs());
    this.#wasBurst ||= lacking >= BURST_ITEMS;
    this.#problem = `${peer.name} did not store them; compare the codecs and the size limits of both members`;
    return lacking > 0;
  }

  async #push(peer: Member): Promise<void> {
    const { memberlist, signal } = this.#parts;
    await memberlist.join([formatAddress(peer.address)], { signal });
    this.#pushedTo.add(peer);
  }

  #peers(): readonly Member[] {
    return this.#members.filter((peer) => this.#stays(peer)).slice(0, MAX_PEERS);
  }

  #stays({ name }: Member): boolean {
    const state = this.#parts.memberlist.member(name)?.state;
    return state === 'alive' || state === 'suspect';
  }
}
