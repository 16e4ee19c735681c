import type { Member } from '@ml/gossip';
import { Digests, rootOf } from './digests.ts';
import {
  decodeDigestMessage,
  encodeDigestMessage,
  isSyncMessage,
  type Vector,
} from './messages.ts';
import { understandsSync } from './protocol.ts';
import type { SyncParts } from './vectors.ts';

/**
 * A scheduled push/pull that sends only the keys that differ. K-82
 *
 * 1. Both sides send the digest of their whole store, and the heartbeats that it leaves out. If the two differ, the answer
 *    also has the digest of each key.
 * 2. Only then does the first member send its pairs of the keys that differ, and ask for the other's.
 *
 * An observer takes no part, as it must answer with a third member's state. K-65
 */
export class DigestExchange {
  readonly #parts: SyncParts;
  readonly #digests: Digests;

  constructor(parts: SyncParts) {
    this.#parts = parts;
    this.#digests = new Digests(parts.store);
  }

  /** As `Delegate.reconcile`. */
  async reconcile(
    peer: Member,
    exchange: (request: Uint8Array) => Promise<Uint8Array>,
  ): Promise<boolean> {
    const { store, memberlist, observer } = this.#parts;
    const self = memberlist()?.self;
    if (!(self && understandsSync(self) && understandsSync(peer)) || observer()) return false;
    const root = rootOf(this.#digests.byKey());
    const bytes = await exchange(encodeDigestMessage({ root, vectors: this.#vectors() }));
    if (!isSyncMessage(bytes)) return false;
    const answer = decodeDigestMessage(bytes);
    if (answer.root === root) return true;
    const [ours, theirs] = [this.#digests.byKey(), answer.digests];
    const keys = new Set([...ours.keys(), ...theirs.keys()]);
    const wanted = [...keys].filter((key) => ours.get(key) !== theirs.get(key));
    if (wanted.length === 0) return true;
    const pairs = store.partialState(new Set(wanted));
    return isSyncMessage(await exchange(encodeDigestMessage({ wanted, pairs })));
  }

  /** The answer to either step. An empty one asks for full states. @throws {WireError} */
  answer(request: Uint8Array): Uint8Array {
    const { store, observer } = this.#parts;
    if (observer() !== undefined) return new Uint8Array(0);
    const { root: theirs, wanted } = decodeDigestMessage(request);
    if (theirs === undefined)
      return encodeDigestMessage({ pairs: store.partialState(new Set(wanted)) });
    const digests = this.#digests.byKey();
    const root = rootOf(digests);
    const vectors = this.#vectors();
    return encodeDigestMessage(root === theirs ? { root, vectors } : { root, vectors, digests });
  }

  /** Applies the heartbeats of a request or an answer, and returns its pairs as a full state. @throws {WireError} */
  unpack(message: Uint8Array): Uint8Array {
    const { vectors, pairs } = decodeDigestMessage(message);
    for (const { key, heartbeats } of vectors)
      this.#parts.store.raise(key, heartbeats, 'push_pull');
    return pairs;
  }

  #vectors(): readonly Vector[] {
    const { store } = this.#parts;
    return store.shared().flatMap(([key, { codecId, value, deleted }]) => {
      const heartbeats = store.codecs.get(codecId).heartbeats?.of(value);
      return heartbeats === undefined || deleted ? [] : { key, heartbeats };
    });
  }
}
