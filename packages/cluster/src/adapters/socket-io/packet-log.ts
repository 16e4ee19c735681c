import type { Clock } from '@ml/runtime';
import { type Packed, sizeOf } from './json.ts';
import type { Audience } from './protocol.ts';

const MAX_PACKETS = 100_000;
const MAX_BYTES = 64 * 2 ** 20;
/** How far back a disconnect looks for the last packet of its client. */
const MAX_SCAN = 10_000;
/**
 * A packet that arrives here up to this long before the record of a disconnect may not have reached the client's server
 * by then.
 */
const SKEW_MS = 1000;

/** A broadcast that a client may have missed. */
export interface Entry {
  readonly nsp: string;
  /** `<origin>.<sequence number>`. Packets of one origin arrive everywhere in the same order. */
  readonly offset: string;
  readonly audience: Audience;
  /** The broadcast message. */
  readonly packed: Packed;
}

/** A client's namespace and rooms. */
export interface Recipient {
  readonly nsp: string;
  readonly rooms: readonly string[];
}

/** A version vector: the highest sequence number that a server has seen of each origin. */
export type Position = readonly (readonly [origin: string, sequence: number])[];

interface Logged extends Entry {
  readonly origin: string;
  readonly sequence: number;
  readonly at: number;
}

/** The recent broadcasts of all servers, in the order in which this one delivered them. */
export class PacketLog {
  readonly #clock: Clock;
  readonly #maxAgeMs: number;
  /** By a running index, from `#first` to before `#end`. */
  readonly #entries = new Map<number, Logged>();
  readonly #newest = new Map<string, Logged>();
  #first = 0;
  #end = 0;
  #bytes = 0;
  /** The log is complete only after this time. */
  #lostAt = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, maxAgeMs: number) {
    this.#clock = clock;
    this.#maxAgeMs = maxAgeMs + SKEW_MS;
  }

  get position(): Position {
    return Array.from(this.#newest.values(), ({ origin, sequence }) => [origin, sequence]);
  }

  add(entry: Entry): void {
    const at = this.#clock.now();
    const [origin = '', number] = entry.offset.split('.');
    const logged = { ...entry, origin, sequence: Number(number), at };
    const previous = this.#newest.get(origin);
    if (previous !== undefined && logged.sequence !== previous.sequence + 1) this.markLoss();
    this.#newest.set(origin, logged);
    this.#entries.set(this.#end, logged);
    this.#end += 1;
    this.#bytes += sizeOf(entry.packed);
    this.#evict(at);
  }

  /** Packets may have been lost until now. */
  markLoss(): void {
    this.#lostAt = this.#clock.now();
  }

  /** The offset of the last packet for a recipient, if it is among the recent ones. */
  lastFor(recipient: Recipient): string | undefined {
    for (
      let index = this.#end - 1;
      index >= Math.max(this.#first, this.#end - MAX_SCAN);
      index -= 1
    ) {
      const entry = this.#entries.get(index);
      if (entry !== undefined && isFor(recipient, entry)) return entry.offset;
    }
    return undefined;
  }

  /** What a client of this server missed after `offset`. Undefined if the log does not reach back that far. */
  after(offset: string, recipient: Recipient): readonly Entry[] | undefined {
    const entries = [...this.#entries.values()];
    const index = entries.findLastIndex((entry) => entry.offset === offset);
    return index < 0
      ? undefined
      : entries.slice(index + 1).filter((entry) => isFor(recipient, entry));
  }

  /**
   * The packets for a recipient that another server had not seen at the time `at`, when it was at `position`. Undefined
   * if this log may lack some of them.
   */
  beyond(position: Position, at: number, recipient: Recipient): readonly Entry[] | undefined {
    if (this.#lostAt >= at - SKEW_MS) return undefined;
    const seen = new Map(position);
    return [...this.#entries.values()].filter((entry) => {
      const sequence = seen.get(entry.origin);
      // A server has not heard of an origin that is new, or that fell silent before the server started.
      const isNew = sequence === undefined ? entry.at >= at - SKEW_MS : entry.sequence > sequence;
      return isNew && isFor(recipient, entry);
    });
  }

  /** Whether packets up to `position` are still on their way here. */
  isBehind(position: Position): boolean {
    return position.some(
      ([origin, sequence]) => (this.#newest.get(origin)?.sequence ?? sequence) < sequence,
    );
  }

  #evict(now: number): void {
    for (
      let oldest = this.#entries.get(this.#first);
      oldest !== undefined;
      oldest = this.#entries.get(this.#first)
    ) {
      const isFull = this.#entries.size > MAX_PACKETS || this.#bytes > MAX_BYTES;
      if (!isFull && now - oldest.at <= this.#maxAgeMs) return;
      this.#entries.delete(this.#first);
      this.#first += 1;
      this.#bytes -= sizeOf(oldest.packed);
      this.#lostAt = Math.max(this.#lostAt, oldest.at);
      if (this.#newest.get(oldest.origin) === oldest) this.#newest.delete(oldest.origin);
    }
  }
}

function isFor({ nsp, rooms }: Recipient, entry: Entry): boolean {
  const { audience } = entry;
  if (entry.nsp !== nsp || rooms.some((room) => audience.except.includes(room))) return false;
  return audience.rooms.length === 0 || rooms.some((room) => audience.rooms.includes(room));
}
