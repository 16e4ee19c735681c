import type { Member } from '@ml/gossip';
import type { SeedExchanges } from '@ml/gossip/internal';
import { BoundedMap } from '@ml/runtime';
import type { KeyValuePair } from '../codecs/key-value-pair.ts';
import { MAX_KEY_BYTES } from '../store/key.ts';
import type { KvStore } from '../store/store.ts';
import { Digests, rootOf } from '../sync/digests.ts';
import {
  type DigestMessage,
  decodeDigestMessage,
  encodeDigestMessage,
  isSyncMessage,
} from '../sync/messages.ts';
import { understandsDigests } from '../sync/protocol.ts';

/** How many seeds may repair the values of one codec. While writes are in flight, every seed differs from the newcomer. */
const MAX_REPAIRS = 2;
const MAX_UNREAD_KEYS = 1000;
/**
 * Asks a seed for one digest per codec. A seed adds a digest per key for the codecs that both sides name, so this request names
 * only a codec that does not exist. A seed with `handOverUnknownCodecs` always answers with no codecs and a digest per key.
 */
const SUMMARY_REQUEST = encodeDigestMessage({ root: 0n, codecs: new Map([['', 0n]]) });

interface KnownSeedsOptions {
  readonly store: KvStore;
  readonly handOverUnknownCodecs: boolean;
  readonly isStarting: () => boolean;
}

/**
 * Joins the seeds that a newcomer knows as members, once it has a few full states. Those can all be incomplete, because their
 * senders may lack a codec. So the newcomer asks each further seed for its digests, and copies only what they show to be missing.
 * Go members and observers give no digests, and get full states. K-87
 */
export class KnownSeeds {
  readonly #options: KnownSeedsOptions;
  readonly #digests: Digests;
  /** The codec of each key that a full state has brought, but that this member cannot read. */
  readonly #unread = new BoundedMap<string, string>(MAX_UNREAD_KEYS);
  readonly #repairs = new Map<string, number>();
  /** The codecs of the values that the newcomer had before its first copy, as from a file. No gossip has spread those. */
  #ownCodecs: ReadonlySet<string> | undefined;
  /** Whether the newcomer, and all seeds that it has asked for digests, have `handOverUnknownCodecs`. */
  #allHandOver: boolean;
  /** The codecs that some seed has, according to its digests. */
  readonly #seedCodecs = new Set<string>();

  constructor(options: KnownSeedsOptions) {
    this.#options = options;
    this.#digests = new Digests(options.store);
    this.#allHandOver = options.handOverUnknownCodecs;
  }

  /** Call it before a full state is merged. */
  onState(): void {
    const { codecs } = this.#options.store;
    this.#ownCodecs ??= new Set(this.#storedCodecs().filter((id) => !codecs.get(id).heartbeats));
  }

  onUnread({ key, codec }: KeyValuePair): void {
    if (codec.length <= MAX_KEY_BYTES) this.#unread.set(key, codec);
  }

  /** @throws what the exchanges throw */
  async join(seed: Member, exchanges: SeedExchanges): Promise<void> {
    const answer = understandsDigests(seed) ? await exchanges.greet(SUMMARY_REQUEST) : undefined;
    const summary = answer && isSyncMessage(answer) ? decodeDigestMessage(answer) : undefined;
    if (summary !== undefined) this.#noteCodecs(summary);
    if (summary === undefined || this.#lacksPartOf(summary)) return await exchanges.pushPull();
    // A write in flight must not delay the start. The background join comes to this seed again.
    const differing = this.#options.isStarting() ? [] : this.#codecsToRepair(summary);
    for (const id of differing) this.#repairs.set(id, (this.#repairs.get(id) ?? 0) + 1);
    if (differing.length > 0) await exchanges.reconcile(seed);
  }

  #noteCodecs({ codecs, digests }: DigestMessage): void {
    this.#allHandOver &&= codecs.size === 0;
    for (const [key, { codecId }] of this.#options.store.entries())
      if (codecs.has(codecId) || digests.has(key)) this.#seedCodecs.add(codecId);
  }

  /**
   * Whether to copy from a seed with `handOverUnknownCodecs`. Its digests omit the values that it cannot read, and nobody relays
   * those, so each such seed may have kept different ones. K-24
   */
  #needsOpaquePairs(): boolean {
    if (!this.#allHandOver) return true;
    // The first full states probably came from such seeds too. They suffice, unless the newcomer reads a value that no seed can merge.
    return this.#digests.byKey((id) => !this.#seedCodecs.has(id)).size > 0;
  }

  /** Whether the seed has a ring, a key or the values of a codec that no full state has brought yet. */
  #lacksPartOf({ codecs, digests, vectors }: DigestMessage): boolean {
    if (codecs.size === 0 && this.#needsOpaquePairs()) return true;
    const seen = new Set([...this.#storedCodecs(), ...this.#unread.values()]);
    const keys = [...digests.keys(), ...vectors.map(({ key }) => key)];
    return (
      [...codecs].some(([id, digest]) => digest !== 0n && !seen.has(id)) ||
      keys.some((key) => this.#options.store.get(key) === undefined && !this.#unread.has(key))
    );
  }

  #codecsToRepair({ codecs, root }: DigestMessage): readonly string[] {
    const ours = this.#digests.byCodec();
    // Without digests per codec, only the whole stores can be compared, and any codec may be the one that differs.
    const differs = (id: string): boolean =>
      codecs.size === 0 ? root !== rootOf(ours) : codecs.has(id) && codecs.get(id) !== ours.get(id);
    const mayRepair = (id: string): boolean =>
      this.#ownCodecs?.has(id) === true || (this.#repairs.get(id) ?? 0) < MAX_REPAIRS;
    return [...ours.keys()].filter((id) => differs(id) && mayRepair(id));
  }

  #storedCodecs(): readonly string[] {
    return Array.from(this.#options.store.entries(), ([_key, { codecId }]) => codecId);
  }
}
