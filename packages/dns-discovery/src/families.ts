import type { Clock } from '@ml/runtime';
import { BoundedMap } from '@ml/runtime/internal';
import type { Resolver } from './resolver.ts';

/** Two for each host name. */
const MAX_FAMILIES = 20_000;

const familyOf = (ip: string): number => (ip.includes(':') ? 6 : 4);

/** The last IPv4 and IPv6 addresses of the host names of one watch, for when only one of the two queries fails. */
export class Families {
  readonly #last = new BoundedMap<string, { ips: readonly string[]; at: number }>(MAX_FAMILIES);
  readonly #clock: Clock;
  readonly #keepMs: number;

  constructor(clock: Clock, keepMs: number) {
    this.#clock = clock;
    this.#keepMs = keepMs;
  }

  /** A resolver that adds the kept addresses. `onFailure` hears only of a family that had some, as many servers fail each AAAA query. */
  around(resolver: Resolver, onFailure: (error: unknown) => void): Resolver {
    return {
      hasSearchList: resolver.hasSearchList === true,
      lookupSrv: (name, options) => resolver.lookupSrv(name, options),
      lookupAddresses: async (host, options) => {
        const errors: unknown[] = [];
        const found = await resolver.lookupAddresses(host, {
          onFamilyFailed: (error) => void errors.push(error),
          ...options,
        });
        const now = this.#clock.now();
        const kept = [4, 6].flatMap((family) => {
          const key = `${family} ${host}`;
          const ips = found.filter((ip) => familyOf(ip) === family);
          const last = this.#last.get(key);
          if (ips.length > 0) this.#last.set(key, { ips, at: now });
          else if (errors.length === 0) this.#last.delete(key);
          else if (last !== undefined) {
            onFailure(errors[0]);
            if (now - last.at < this.#keepMs) return last.ips;
          }
          return [];
        });
        return [...found, ...kept];
      },
    };
  }
}
