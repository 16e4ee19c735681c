import type { MemberlistKvOptions } from '@ml/kv';
import type { Clock } from '@ml/runtime';
import { BoundedMap } from '@ml/runtime/internal';

type PingDelegate = NonNullable<MemberlistKvOptions['ping']>;

/** Members whose round trips are kept. */
const MAX_MEMBERS = 10_000;

/** The last answer of a member to a ping of this one. */
export interface RoundTrip {
  readonly ms: number;
  readonly unixMs: number;
}

/** How long each member took to answer the last ping of this one. */
export class RoundTrips implements PingDelegate {
  readonly #clock: Clock;
  readonly #last = new BoundedMap<string, RoundTrip>(MAX_MEMBERS);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  onPingComplete({ name }: { readonly name: string }, roundTripMs: number): void {
    this.#last.set(name, { ms: roundTripMs, unixMs: this.#clock.unixMs() });
  }

  /** Undefined before the first answer. */
  of(name: string): RoundTrip | undefined {
    return this.#last.get(name);
  }
}
