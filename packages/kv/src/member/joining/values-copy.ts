import type { Member, Memberlist } from '@ml/gossip';
import { ANSWER_LIMIT_MS, gossipPortOf, isUnanswered } from '@ml/gossip/internal';
import type { Runtime } from '@ml/runtime';
import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { decodePairs, splitPairs } from '../../codecs/full-state.ts';
import { holdsValues } from '../../sync/protocol.ts';
import { isPrivateCodec } from '../private-codecs.ts';

/**
 * How many copies of the values a new member waits for. One is not enough: it can come from another new member, which
 * has only its defaults or an old values file.
 */
const ENOUGH_COPIES = 3;
/**
 * A member with values that has not answered a pull after this time counts as slow, and another one is asked in its
 * place. A failed pull is also repeated after this time, as long as no copy has arrived.
 */
const PATIENCE_MS = 1000;
const TICK_MS = 100;
const MAX_NAMED = 3;

/**
 * Fetches, for a new member, the values that its seeds could not give it: Go members, observers and servers without a
 * secret hold no values. The new member pulls the full states of the members that do hold values (*holders*). The wait
 * has no timeout. It ends when enough copies have arrived, or when every holder has either answered or been declared
 * dead. K-88
 */
export class ValuesCopy implements Disposable {
  readonly #runtime: Runtime;
  readonly #onChange: () => void;
  /** The addresses whose full states have arrived before the copy began. */
  readonly #sources = new Set<string>();
  readonly #askedAt = new Map<string, number>();
  readonly #inFlight = new Set<string>();
  readonly #answered = new Set<string>();
  /** The timeout of the next pull from each holder that was too busy to answer the last one in time. G-79 */
  readonly #timeoutsMs = new Map<string, number>();
  #copies = 0;
  #ticks: Disposable | undefined;
  #isOver: boolean = false;

  /** @param onChange called when {@link advance} is due again */
  constructor(runtime: Runtime, onChange: () => void) {
    this.#runtime = runtime;
    this.#onChange = onChange;
  }

  get isRunning(): boolean {
    return this.#ticks !== undefined && !this.#isOver;
  }

  onState(from: Address): void {
    if (this.#ticks === undefined && !this.#isOver) this.#sources.add(formatAddress(from));
  }

  /** Starts the pulls that are due. Returns what the newcomer waits for, or undefined if it lacks nothing. */
  advance(memberlist: Memberlist): string | undefined {
    const own = formatAddress(memberlist.self.address);
    // Ignores members at our own address: any other member there is an earlier process that has crashed.
    const others = memberlist.members().filter(({ address }) => formatAddress(address) !== own);
    const awaited = others.filter((one) => holdsValues(one) && !this.#answered.has(one.name));
    const now = this.#runtime.clock.now();
    const isSlow = ({ name }: Member): boolean =>
      now - (this.#askedAt.get(name) ?? now) >= PATIENCE_MS;
    const isDone =
      awaited.length === 0 ||
      this.#copies >= (awaited.every(isSlow) ? 1 : ENOUGH_COPIES) ||
      (this.#ticks === undefined && this.#hadHoldersAsSeeds(others));
    if (isDone) {
      this[Symbol.dispose]();
      return undefined;
    }
    this.#ticks ??= this.#runtime.timers.every(TICK_MS, this.#onChange);
    const unasked = awaited.filter(({ name }) => !this.#askedAt.has(name));
    const expected = awaited.filter((one) => !isSlow(one)).length - unasked.length;
    const wanted = Math.max(0, ENOUGH_COPIES - this.#copies - expected);
    const failed = awaited.filter((one) => isSlow(one) && !this.#inFlight.has(one.name));
    const next = wanted > 0 ? this.#runtime.random.shuffle(unasked).slice(0, wanted) : [];
    for (const holder of [...next, ...(this.#copies === 0 ? failed : [])])
      void this.#pull(memberlist, holder);
    const names = awaited.slice(0, MAX_NAMED).map(({ name }) => name);
    return `its seeds hold no values, and members that do have not sent theirs yet: ${names.join(', ')}`;
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    this.#ticks?.[Symbol.dispose]();
  }

  #hadHoldersAsSeeds(others: readonly Member[]): boolean {
    const seeds = others.filter(({ address }) => this.#sources.has(formatAddress(address)));
    return (seeds.length > 0 ? seeds : others).every(holdsValues);
  }

  /** Never rejects. */
  async #pull(memberlist: Memberlist, holder: Member): Promise<void> {
    const { name } = holder;
    const askedAt = this.#runtime.clock.now();
    this.#askedAt.set(name, askedAt);
    this.#inFlight.add(name);
    try {
      const timeoutMs = this.#timeoutsMs.get(name);
      const limit = timeoutMs === undefined ? {} : { timeoutMs };
      const pairs = decodePairs(
        splitPairs(await gossipPortOf(memberlist).pullState(holder, limit)),
      );
      if (pairs.some(({ pair }) => isPrivateCodec(pair.codec))) this.#copies += 1;
      this.#answered.add(name);
    } catch (err) {
      if (isUnanswered(err))
        this.#timeoutsMs.set(name, longerThan(this.#runtime.clock.now() - askedAt));
      this.#runtime.log.debug({ member: name, err }, 'the values of a member could not be pulled');
    }
    this.#inFlight.delete(name);
    if (!this.#isOver) this.#onChange();
  }
}

/** Doubles a wait up to the limit for a busy member. A wait above that limit, as with a high stream timeout, stays. */
function longerThan(waitedMs: number): number {
  return Math.ceil(Math.max(waitedMs, Math.min(2 * waitedMs, ANSWER_LIMIT_MS)));
}
