import type { Clock } from '@ml/runtime';
import { BoundedMap } from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import type { Membership } from '../members/membership.ts';
import type { MemberReport, ReportedDeparture } from './report.ts';

const MAX_DEPARTURES = 200;
/** How long a departure is reported. Members have no command to dismiss one, so after a scale-down it has to expire. */
const KEEP_MS = 86_400_000;

interface Arrival {
  readonly address: string;
  readonly joinedAt: number;
}

type Departure = Arrival &
  Pick<ReportedDeparture, 'name' | 'hasLeft'> & { readonly goneAt: number };

/** Remembers which members have gone and how, for an observer that was not looking at the time. */
export class DepartureLog {
  readonly #clock: Clock;
  readonly #startedAt: number;
  readonly #present = new Map<string, Arrival>();
  readonly #gone = new BoundedMap<string, Departure>(MAX_DEPARTURES);

  constructor(clock: Clock, members: Pick<Membership, 'watch' | 'endpoints'>) {
    this.#clock = clock;
    this.#startedAt = clock.now();
    members.watch((change) => {
      if (change.type !== 'join' && change.type !== 'leave') return;
      const { id, name } = change.member;
      if (change.type === 'join') {
        const endpoint = members.endpoints.find((one) => one.name === id);
        const address = endpoint === undefined ? '' : formatAddress(endpoint.address);
        this.#present.set(id, { address, joinedAt: clock.now() });
        this.#gone.delete(id);
        return;
      }
      // A second `leave` can follow with a more certain reason.
      const known = this.#present.get(id) ?? this.#gone.get(id);
      if (known === undefined) return;
      this.#present.delete(id);
      const hasLeft = change.reason === 'left' || this.#gone.get(id)?.hasLeft === true;
      this.#gone.set(id, { goneAt: clock.now(), ...known, name, hasLeft });
    });
  }

  /** All times are ages, so that the observer need not trust this member's clock. */
  report(): NonNullable<MemberReport['history']> {
    const now = this.#clock.now();
    const departures = [...this.#gone]
      .filter(([, { goneAt }]) => now - goneAt < KEEP_MS)
      .map(([id, { joinedAt, goneAt, ...rest }]) => ({
        id,
        ...rest,
        joinedAgoMs: now - joinedAt,
        goneAgoMs: now - goneAt,
      }));
    return { upMs: now - this.#startedAt, departures };
  }
}
