import type { Member, Memberlist } from '@ml/gossip';
import { gossipPortOf } from '@ml/gossip/internal';
import { type Runtime, sleep, TimeoutError } from '@ml/runtime';
import { timeoutSignal, untilAborted } from '@ml/runtime/internal';
import { DialError } from '@ml/transport';
import type { ValueWriteOptions } from '../client/write-options.ts';
import { joinPairs } from '../codecs/full-state.ts';
import { refuseOption } from '../errors.ts';
import type { KvStore } from '../store/store.ts';
import { inTurns } from '../store/turns.ts';
import { Unconfirmed } from '../store/unconfirmed.ts';
import { decodeDigestMessage, encodeDigestMessage, isSyncMessage } from '../sync/messages.ts';
import { holdsValues, namesNewcomers } from '../sync/protocol.ts';
import type { Lifecycle } from './lifecycle.ts';

const DEFAULT_TIMEOUT_MS = 10_000;
/** The wait before a peer that has not confirmed a write is asked again. */
const RETRY_MS = 200;
/** The most peers that one write asks at a time. Each takes a connection. */
const MAX_ASKED = 32;
const MAX_NAMED = 3;
const WHAT = 'the replication of a write';

interface ReplicationMember {
  readonly name: string;
  readonly runtime: Runtime;
  readonly store: KvStore;
  readonly speaksSync: boolean;
  readonly memberlist: Memberlist | undefined;
  readonly lifecycle: Pick<Lifecycle, 'closed' | 'closedError'>;
}

/** The items of one key that one exchange with a peer carries. */
interface Batch {
  readonly names: Set<string>;
  readonly confirmed: Promise<boolean>;
  hasBegun: boolean;
}

/**
 * Waits until the other members have a write. As in a leave (see `finalPush`), a peer's copy is the proof: this member
 * pushes the written items, and the peer answers with its own copies of them. Writes that are made during an exchange
 * share the next one.
 */
export class Replication {
  readonly #member: ReplicationMember;
  /** The latest batch of each key and peer. */
  readonly #batches = new Map<string, Batch>();

  constructor(member: ReplicationMember) {
    this.#member = member;
  }

  /** Call it before the write. @throws {KvOptionsError} */
  check({ waitForReplicas, timeoutMs }: ValueWriteOptions): void {
    if (timeoutMs !== undefined && !waitForReplicas)
      throw refuseOption('the option timeoutMs needs waitForReplicas');
    if (waitForReplicas && !this.#member.speaksSync)
      throw refuseOption(
        'waitForReplicas needs sync messages, and this member has turned them off',
      );
  }

  /** Resolves when all holders have these items of a key, or later ones. @throws {TimeoutError | AbortedError | KvClosedError} */
  async confirm(key: string, names: readonly string[], options: ValueWriteOptions): Promise<void> {
    const { runtime, lifecycle } = this.#member;
    const { timeoutMs: limitMs = DEFAULT_TIMEOUT_MS } = options;
    const confirmed = new Set<string>();
    using limit = timeoutSignal(runtime, { limitMs, what: WHAT, signal: options.signal });
    const { signal } = limit;
    const ask = async (peer: Member): Promise<void> => {
      if (await this.#batchFor(peer, key, names)) confirmed.add(peer.name);
      else if (!lifecycle.closed.aborted) await sleep(runtime, RETRY_MS, { signal });
    };
    try {
      for (;;) {
        if (lifecycle.closed.aborted) throw lifecycle.closedError();
        const peers = this.#awaited(confirmed).slice(0, MAX_ASKED);
        if (peers.length === 0) return;
        await untilAborted(Promise.all(peers.map(ask)), signal, WHAT);
      }
    } catch (cause) {
      if (!signal.aborted || options.signal?.aborted) throw cause;
      const late = this.#awaited(confirmed).map(({ name }) => name);
      // The last of them was declared dead during an exchange.
      if (late.length === 0) return;
      const who =
        late.slice(0, MAX_NAMED).join(', ') + (late.length > MAX_NAMED ? ' and others' : '');
      throw new TimeoutError(`the write stands, but its replication to ${who}`, limitMs);
    }
  }

  #awaited(confirmed: ReadonlySet<string>): readonly Member[] {
    const { memberlist, name } = this.#member;
    return (memberlist?.members() ?? []).filter(
      (peer) => peer.name !== name && holdsValues(peer) && !confirmed.has(peer.name),
    );
  }

  #batchFor(peer: Member, key: string, names: readonly string[]): Promise<boolean> {
    const id = JSON.stringify([peer.name, key]);
    let batch = this.#batches.get(id);
    if (batch?.hasBegun !== false) {
      const run = async (): Promise<boolean> => {
        next.hasBegun = true;
        const isConfirmed = await this.#exchange(peer, key, [...next.names]);
        if (this.#batches.get(id) === next) this.#batches.delete(id);
        return isConfirmed;
      };
      const confirmed = Promise.resolve(batch?.confirmed).then(run);
      const next: Batch = { names: new Set(), confirmed, hasBegun: false };
      this.#batches.set(id, next);
      batch = next;
    }
    for (const name of names) batch.names.add(name);
    return batch.confirmed;
  }

  /** Whether the peer has the items as this member has them now, or has stopped. Never rejects. */
  async #exchange(peer: Member, key: string, names: readonly string[]): Promise<boolean> {
    const { store, memberlist, runtime } = this.#member;
    const entry = store.itemsOf(key, names);
    const items = entry?.value.mergeContent() ?? [];
    if (entry === undefined || items.length === 0) return true;
    const pair = store.encode(key, entry);
    if (pair === undefined || memberlist === undefined) return false;
    const unconfirmed = new Unconfirmed([[key, entry]], store, 'items');
    const request = encodeDigestMessage({ wanted: [key], items, pairs: joinPairs([pair]) });
    const isKnown = (name: string): boolean => {
      const state = memberlist.member(name)?.state;
      return state === 'alive' || state === 'suspect';
    };
    const confirms = async (state: Uint8Array): Promise<boolean> =>
      (await inTurns(runtime, unconfirmed.confirm(state, runtime.clock.unixMs()))) === 0;
    const isShown = async (): Promise<boolean> => {
      const answer = await gossipPortOf(memberlist).pullState(peer, { request });
      // A member that is still joining answers with nothing.
      if (!isSyncMessage(answer)) return false;
      const { pairs, newcomers } = decodeDigestMessage(answer);
      // A newcomer may have copied the peer's values before this write, so the wait must not end before it is known here.
      return newcomers.every(isKnown) && (await confirms(pairs));
    };
    try {
      // A busy peer can answer before it has merged the push.
      if (namesNewcomers(peer)) return (await isShown()) || (await isShown());
      // The proof is then the peer's full state, whose member list makes its newcomers known here.
      await gossipPortOf(memberlist).pullState(peer, { request });
      return await confirms(await gossipPortOf(memberlist).pullState(peer));
    } catch (err) {
      runtime.log.debug({ member: peer.name, err }, 'a member has not confirmed a write');
      // Nobody reads at an address that refuses connections, and a new process there copies the values when it joins.
      return err instanceof DialError && err.reason === 'refused';
    }
  }
}
