import type { Random } from '@ml/runtime';
import { parseIp } from '@ml/transport';
import type { Via } from '../metrics.ts';

export interface BudgetLimits {
  /** Keys that the store may hold. */
  readonly maxKeys: number;
  /** Bytes that the encoded values may take. */
  readonly maxBytes: number;
  /** Percent of both that one sender may fill before its keys can be evicted. */
  readonly maxSenderPercent: number;
}

export interface BudgetsOptions extends BudgetLimits {
  readonly random: Random;
  /** Whether a program on this member watches the key. */
  readonly isWatched: (key: string) => boolean;
  /** Removes a key from the store. */
  readonly evict: (key: string) => void;
}

/** All keys that one sender brought. */
interface Sender {
  readonly name: string;
  readonly keys: string[];
  bytes: number;
}

interface Holding {
  /** Who brought the key; `undefined` if it belongs to a program of this member. */
  sender: Sender | undefined;
  /** Position among the keys of the sender. */
  at: number;
  bytes: number;
}

/**
 * Decides which keys are evicted when the store is full. For that it knows the sender and the size of each key. Keys of
 * programs on this member are never evicted. K-17
 */
export class Budgets {
  readonly #options: BudgetsOptions;
  readonly #holdings = new Map<string, Holding>();
  readonly #senders = new Map<string, Sender>();
  /** Senders that are over their budget. */
  readonly #over = new Set<Sender>();
  #bytes = 0;
  /** Bytes of changes since the last {@link measured}. Some of them have replaced others. */
  #changedBytes = 0;

  constructor(options: BudgetsOptions) {
    this.#options = options;
  }

  /**
   * Whether there is room for a new key; if so, it is counted. If the store is full, keys of senders over their budget are
   * evicted for it. Large values of peers and values in full states evict nothing: otherwise members would exchange the
   * keys of a flood forever.
   * @param from who sent it; `undefined`: a program of this member writes
   */
  admit(
    key: string,
    bytes: number,
    from: { readonly ip: string; readonly via: Via } | undefined,
  ): boolean {
    const { maxBytes, maxSenderPercent, isWatched } = this.#options;
    const ip = isWatched(key) ? undefined : from?.ip;
    const isSmall = bytes * 100 <= maxBytes * maxSenderPercent;
    const mayEvict = ip === undefined || (from?.via === 'gossip' && isSmall);
    if (!(mayEvict ? this.makeRoom(1, bytes) : this.#fits(1, bytes))) return false;
    const sender = ip === undefined ? undefined : this.#senderOf(ip);
    const at = sender === undefined ? 0 : sender.keys.push(key) - 1;
    this.#holdings.set(key, { sender, at, bytes: 0 });
    this.resize(key, bytes);
    return true;
  }

  /** Evicts keys until there is room for `keys` more keys with `bytes` bytes. False if that is not possible. */
  makeRoom(keys: number, bytes: number): boolean {
    const { isWatched, evict } = this.#options;
    while (!this.#fits(keys, bytes)) {
      const key = this.#victim();
      if (key === undefined) return false;
      if (isWatched(key)) {
        this.keep(key);
        continue;
      }
      this.remove(key);
      evict(key);
    }
    return true;
  }

  /** Notes that a value changed. */
  change(bytes: number): void {
    this.#changedBytes += bytes;
  }

  /**
   * Whether the changed values may have grown so much that all sizes should be measured. That costs time, so a good part of
   * the store has to change first.
   */
  get needsMeasuring(): boolean {
    const { maxBytes } = this.#options;
    return this.#changedBytes > maxBytes / 4 && this.#bytes + this.#changedBytes > maxBytes;
  }

  /** To be called when the sizes of all values were given to {@link resize}. */
  measured(): void {
    this.#changedBytes = 0;
  }

  /** Notes the size of a value. */
  resize(key: string, bytes: number): void {
    const holding = this.#holdings.get(key);
    if (holding === undefined) return;
    const growth = bytes - holding.bytes;
    holding.bytes = bytes;
    this.#bytes += growth;
    if (holding.sender === undefined) return;
    holding.sender.bytes += growth;
    this.#compare(holding.sender);
  }

  /** From now on the key belongs to a program of this member. */
  keep(key: string): void {
    const holding = this.#holdings.get(key);
    if (holding !== undefined) this.#disown(holding);
  }

  remove(key: string): void {
    const holding = this.#holdings.get(key);
    if (holding === undefined) return;
    this.#disown(holding);
    this.#bytes -= holding.bytes;
    this.#holdings.delete(key);
  }

  /**
   * The key to evict when the store is full: a random one of the sender that is furthest over its budget. That is
   * nearly always a key of a flood, not one that the same sender passed on for another member. `undefined` if no sender
   * is over its budget.
   */
  #victim(): string | undefined {
    let worst: Sender | undefined;
    for (const sender of this.#over) {
      if (worst === undefined || this.#share(sender) > this.#share(worst)) worst = sender;
    }
    return worst?.keys[this.#options.random.int(worst.keys.length)];
  }

  #fits(keys: number, bytes: number): boolean {
    const { maxKeys, maxBytes } = this.#options;
    return this.#holdings.size + keys <= maxKeys && this.#bytes + bytes <= maxBytes;
  }

  #senderOf(ip: string): Sender {
    const name = networkOf(ip);
    const known = this.#senders.get(name);
    if (known !== undefined) return known;
    const sender = { name, keys: [], bytes: 0 };
    this.#senders.set(name, sender);
    return sender;
  }

  #disown(holding: Holding): void {
    const { sender, at, bytes } = holding;
    if (sender === undefined) return;
    holding.sender = undefined;
    sender.bytes -= bytes;
    // The last key takes the place of this one.
    const last = sender.keys.pop();
    const moved = last === undefined ? undefined : this.#holdings.get(last);
    if (last !== undefined && moved !== undefined && moved !== holding) {
      sender.keys[at] = last;
      moved.at = at;
    }
    this.#compare(sender);
    if (sender.keys.length === 0) this.#senders.delete(sender.name);
  }

  /** Notes whether a sender is over its budget. */
  #compare(sender: Sender): void {
    if (this.#share(sender) * 100 > this.#options.maxSenderPercent) this.#over.add(sender);
    else this.#over.delete(sender);
  }

  /** The share of the store that a sender fills, by keys or by bytes, whichever is more. */
  #share({ keys, bytes }: Sender): number {
    const { maxKeys, maxBytes } = this.#options;
    return Math.max(keys.length / maxKeys, bytes / maxBytes);
  }
}

/** The address itself for IPv4. For IPv6 the /64 around it, because one machine can have all addresses of that. */
function networkOf(ip: string): string {
  const bytes = ip.includes(':') ? parseIp(ip) : undefined;
  return bytes === undefined ? ip : bytes.subarray(0, 8).join('.');
}
