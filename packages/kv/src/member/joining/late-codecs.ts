import type { Member, Memberlist } from '@ml/gossip';
import { gossipPortOf } from '@ml/gossip/internal';
import type { Runtime } from '@ml/runtime';
import type { Codec } from '../../codecs/codec.ts';
import { counterCodec } from '../../codecs/counter.ts';
import type { AnyMergeable } from '../../codecs/mergeable.ts';
import type { CodecRegistry } from '../../codecs/registry.ts';
import { inTurns, type Steps } from '../../store/turns.ts';
import { summaryRequest } from '../../sync/digest-exchange.ts';
import { decodeDigestMessage, isSyncMessage } from '../../sync/messages.ts';
import { understandsSync } from '../../sync/protocol.ts';
import { StatePuller } from './state-puller.ts';

/**
 * The id of the ring's codec. `joinRing()` registers the codec only after the store has joined. So, unlike other values
 * of an unknown codec, a ring that arrives before that is no sign of a wrong configuration.
 */
export const RING_CODEC_ID = 'ringDesc';
const PULL_LIMIT_MS = 2000;
/** The most bytes of rings that are held while their codec is missing: the size of one full state. */
const MAX_HELD_BYTES = 20 * 1024 * 1024;

/** Registers codecs on a running store, and fetches the values that the store had to drop while it lacked the codec. K-70 */
export class LateCodecs implements Disposable {
  readonly #runtime: Runtime;
  readonly #codecs: CodecRegistry;
  readonly #pulls = new Map<string, Promise<unknown>>();
  /**
   * For each ring that arrived before the ring's codec was registered, a function that merges it. Undefined once those
   * rings have been dropped, which happens soon after the start, because their heartbeats would be too old to use.
   */
  #held: (() => void)[] | undefined = [];
  #heldBytes = 0;
  #hasWholeRing: boolean = false;
  #expiry: Disposable | undefined;

  constructor(runtime: Runtime, codecs: CodecRegistry) {
    this.#runtime = runtime;
    this.#codecs = codecs;
  }

  /**
   * Keeps an encoded ring pair for a moment, in case the ring codec is registered soon. Returns whether the pair was
   * kept.
   */
  hold(bytes: Uint8Array, isWhole: boolean, merge: (bytes: Uint8Array) => void): boolean {
    this.#heldBytes += bytes.length;
    if (this.#heldBytes > MAX_HELD_BYTES) this[Symbol.dispose]();
    if (this.#held === undefined) return false;
    const copy = new Uint8Array(bytes);
    this.#held.push(() => merge(copy));
    this.#hasWholeRing ||= isWhole;
    return true;
  }

  onStarted(): void {
    if (this.#codecs.has(RING_CODEC_ID)) return;
    this.#expiry = this.#runtime.timers.after(PULL_LIMIT_MS, () => this[Symbol.dispose]());
  }

  /** As `StorePort.addCodec`. */
  async add(codec: Codec<AnyMergeable>, memberlist: Memberlist | undefined): Promise<void> {
    const { id } = codec;
    const known = this.#codecs.has(id) ? this.#codecs.get(id) : undefined;
    // A codec whose id is registered already is ignored, with one exception. A program's own codec with the id
    // `counter` replaces the built-in one, which would misread that program's values.
    if (known === undefined || (known === counterCodec && codec !== known)) {
      this.#codecs.add(codec);
      const fetch = this.#fetch(id, memberlist);
      this.#pulls.set(
        id,
        fetch.then(() => this.#pulls.delete(id)),
      );
    }
    await this.#pulls.get(id);
  }

  [Symbol.dispose](): void {
    this.#expiry?.[Symbol.dispose]();
    this.#held = undefined;
  }

  async #fetch(id: string, memberlist: Memberlist | undefined): Promise<void> {
    const hasCopy = id === RING_CODEC_ID && (await inTurns(this.#runtime, this.#mergeHeld()));
    if (hasCopy || memberlist === undefined) return;
    await new StatePuller(this.#runtime).pull(memberlist, {
      limitMs: PULL_LIMIT_MS,
      // Asks all members if need be, because only a few of them may have the codec.
      maxAsked: memberlist.memberCount,
      mayHave: (member) => this.#mayHave(member, id, memberlist),
      isWanted: (pair) => pair.codec === id,
      isEnough: () => true,
    });
  }

  /**
   * Asks a member for the digest of a codec's values. Nobody has a ring when a cluster starts, so each member would
   * otherwise pull the full state of every other.
   */
  async #mayHave(member: Member, id: string, memberlist: Memberlist): Promise<boolean> {
    if (!(understandsSync(memberlist.self) && understandsSync(member))) return true;
    const request = summaryRequest([...this.#codecs.ids].filter((other) => other !== id));
    const answer = await gossipPortOf(memberlist).pullState(member, { request });
    return !isSyncMessage(answer) || Boolean(decodeDigestMessage(answer).codecs.get(id));
  }

  /** Returns whether the store now has a peer's copy of the rings. */
  *#mergeHeld(): Steps<boolean> {
    const held = this.#held;
    this[Symbol.dispose]();
    for (const merge of held ?? []) {
      merge();
      yield;
    }
    return held !== undefined && this.#hasWholeRing;
  }
}
