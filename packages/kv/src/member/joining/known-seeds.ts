import type { Member } from '@ml/gossip';
import type { SeedExchanges } from '@ml/gossip/internal';
import { BoundedMap } from '@ml/runtime/internal';
import type { KeyValuePair } from '../../codecs/key-value-pair.ts';
import { MAX_KEY_BYTES } from '../../store/key.ts';
import type { KvStore } from '../../store/store.ts';
import { summaryRequest } from '../../sync/digest-exchange.ts';
import { Digests } from '../../sync/digests.ts';
import { type DigestMessage, decodeDigestMessage, isSyncMessage } from '../../sync/messages.ts';
import { understandsSync } from '../../sync/protocol.ts';
import type { Lifecycle } from '../lifecycle.ts';

/**
 * The most seeds with which a newcomer exchanges the differing keys of one codec; such an exchange is called a
 * *repair*. Without a limit, it would do so with every seed whenever writes are still spreading, because every seed
 * then differs from it.
 */
const MAX_REPAIRS = 2;
const MAX_UNREAD_KEYS = 1000;

interface KnownSeedsMember {
  readonly store: KvStore;
  readonly lifecycle: Pick<Lifecycle, 'state'>;
}

/**
 * Joins the further seeds of a new member cheaply, once it has copied a few full states and so knows those seeds as
 * members. The copied states may still lack something, because their senders may lack a codec. So the newcomer asks
 * each further seed for *digests* (hashes of its data), and copies only what they show to be missing.
 *
 * Some seeds give no digests, and full states are exchanged with those: Go members, observers, and members that hold
 * values of a codec that they do not know. K-87
 */
export class KnownSeeds {
  readonly #member: KnownSeedsMember;
  readonly #digests: Digests;
  /** The codec of each key that a full state has brought, but that this member cannot read. */
  readonly #unread = new BoundedMap<string, string>(MAX_UNREAD_KEYS);
  readonly #repairs = new Map<string, number>();
  /**
   * The codecs of the values that this member had before it copied its first full state, for example from a values
   * file. Other members may lack those values, and gossip does not spread them, so these codecs are repaired with every
   * seed, without the limit `MAX_REPAIRS`.
   */
  #ownCodecs: ReadonlySet<string> | undefined;

  constructor(member: KnownSeedsMember) {
    this.#member = member;
    this.#digests = new Digests(member.store);
  }

  /** Call it before a full state is merged. */
  onState(): void {
    const { codecs } = this.#member.store;
    this.#ownCodecs ??= new Set(this.#storedCodecs().filter((id) => !codecs.get(id).heartbeats));
  }

  onUnread({ key, codec }: KeyValuePair): void {
    if (codec.length <= MAX_KEY_BYTES) this.#unread.set(key, codec);
  }

  /** @throws what the exchanges throw */
  async join(seed: Member, exchanges: SeedExchanges): Promise<void> {
    const request = summaryRequest(this.#exhaustedCodecs());
    const answer = understandsSync(seed) ? (await exchanges.greet(request)).answer : undefined;
    const summary = answer && isSyncMessage(answer) ? decodeDigestMessage(answer) : undefined;
    // Falls back to full states in two cases: the seed has answered without digests, as it does if they would not cover
    // all its values, or the digests show a kind of data that we have not seen at all.
    if (!summary?.codecs.size || this.#lacksPartOf(summary)) return await exchanges.pushPull();
    // No repairs during the start, because a write in flight makes the digests differ, and must not delay the start.
    // The background join contacts this seed again.
    const differing =
      this.#member.lifecycle.state.type === 'starting' ? [] : this.#codecsToRepair(summary);
    for (const id of differing) this.#repairs.set(id, (this.#repairs.get(id) ?? 0) + 1);
    if (differing.length > 0) await exchanges.reconcile(seed);
  }

  /** Whether the seed has a ring, or the values of a codec, that no full state has brought yet. */
  #lacksPartOf({ codecs, vectors }: DigestMessage): boolean {
    const { store } = this.#member;
    const seen = new Set([...this.#storedCodecs(), ...this.#unread.values()]);
    return (
      [...codecs].some(([id, digest]) => digest !== 0n && !seen.has(id)) ||
      vectors.some(({ key }) => store.get(key) === undefined && !this.#unread.has(key))
    );
  }

  #codecsToRepair({ codecs }: DigestMessage): readonly string[] {
    const exhausted = this.#exhaustedCodecs();
    const ours = this.#digests.byCodec(exhausted);
    const differs = (id: string): boolean => codecs.has(id) && codecs.get(id) !== ours.get(id);
    return [...ours.keys()].filter((id) => differs(id) && !exhausted.includes(id));
  }

  /**
   * The codecs that have reached `MAX_REPAIRS`. The request names them, so that neither side spends time on their
   * digests, which change whenever an instance joins a ring.
   */
  #exhaustedCodecs(): readonly string[] {
    return [...this.#repairs]
      .filter(([id, repairs]) => repairs >= MAX_REPAIRS && !this.#ownCodecs?.has(id))
      .map(([id]) => id);
  }

  #storedCodecs(): readonly string[] {
    return Array.from(this.#member.store.entries(), ([_key, { codecId }]) => codecId);
  }
}
