import type { Clock } from '@ml/runtime';
import { BoundedMap } from '@ml/runtime/internal';
import type { Resolver } from './resolver.ts';

/** The cache holds two entries for each host name, one for each address family. */
const MAX_FAMILIES = 20_000;

const familyOf = (ip: string): number => (ip.includes(':') ? 6 : 4);

/**
 * Remembers the last IPv4 and IPv6 addresses of the host names of one `watch()`. They are used when the query for one
 * address family fails and the other query succeeds.
 */
export class Families {
  readonly #last = new BoundedMap<string, { ips: readonly string[]; at: number }>(MAX_FAMILIES);
  readonly #clock: Clock;
  readonly #keepMs: number;

  constructor(clock: Clock, keepMs: number) {
    this.#clock = clock;
    this.#keepMs = keepMs;
  }

  /**
   * Wraps `resolver` so that it adds the remembered addresses of a family whose query failed. `onFailure` is called
   * only if that family had addresses before. Many servers fail every AAAA query, and that is not worth reporting for a
   * name that never had IPv6 addresses.
   */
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
