import type { Resolution } from '@ml/dns-discovery';
import { isDynamic } from '@ml/dns-discovery/internal';
import { type Runtime, throwIfAborted } from '@ml/runtime';
import { Backoff, timeoutSignal } from '@ml/runtime/internal';
import { HOSTS_GRACE_MS, type Seeds, type SeedView, type WaitOptions } from './seeds.ts';

/** Waits between two lookups of the join entries. K-35 */
const LOOKUP_BACKOFF = { minMs: 100, maxMs: 5000, maxRetries: 10 };
/**
 * How long a name without a DNS answer holds up the other seeds. That is long enough to survive one lost query, which
 * the resolver repeats after 5 s.
 */
const LOOKUP_LIMIT_MS = 8000;
/** Every fourth lookup may take this long. Otherwise a name whose answer is merely slow would never be found. */
const LONG_LOOKUP_LIMIT_MS = 60_000;
const LONG_LOOKUP_EVERY = 4;

/** The retries and time limits with which a joining member looks up its seeds. */
export class Discovery {
  readonly #seeds: Seeds;
  readonly #runtime: Runtime;
  #lookups = 0;

  constructor(seeds: Seeds, runtime: Runtime) {
    this.#seeds = seeds;
    this.#runtime = runtime;
  }

  /** Looks the seeds up once, and resolves their host names to IPs. Never rejects. */
  once(wait: WaitOptions): Promise<SeedView> {
    return this.#seeds.lookUp({ timeoutMs: this.#nextLimitMs(), ...wait });
  }

  /**
   * Looks the seeds up. If a lookup fails, it is repeated up to ten times. If it times out, it is repeated only if no
   * entry has yielded an address. K-35
   */
  async withRetries(wait: WaitOptions, deadline?: AbortSignal): Promise<Resolution> {
    const backoff = new Backoff(LOOKUP_BACKOFF, this.#runtime.random);
    for (;;) {
      const limitMs = this.#nextLimitMs();
      using limit = timeoutSignal(this.#runtime, {
        limitMs,
        what: 'the DNS lookup',
        signal: deadline,
      });
      const found = await this.#seeds.resolve({ deadline: limit.signal, ...wait });
      const hasHung = limit.signal.aborted;
      if (found.failures.length === 0 || (hasHung && found.addresses.length > 0)) return found;
      await backoff.wait(this.#runtime, { signal: deadline ?? wait.signal });
      if (!backoff.ongoing) return found;
    }
  }

  /** As {@link withRetries}, without the names that DNS does not answer in time. The background join finds them later. */
  async atStart({ signal }: WaitOptions): Promise<Pick<SeedView, 'addresses' | 'failures'>> {
    const seeds = this.#seeds;
    const what = 'the DNS lookup at startup';
    using limit = timeoutSignal(this.#runtime, {
      limitMs: LOOKUP_LIMIT_MS - HOSTS_GRACE_MS,
      what,
      signal,
    });
    using grace = timeoutSignal(this.#runtime, {
      limitMs: LOOKUP_LIMIT_MS,
      what,
      signal,
    });
    try {
      await this.withRetries({ signal: grace.signal }, limit.signal);
    } catch (error) {
      if (!limit.signal.aborted) throw error;
    }
    const plain = seeds.entries.filter((entry) => !isDynamic(entry));
    const { addresses = plain, failures = [] } = seeds.resolution ?? {};
    const isSilent = await Promise.all(addresses.map((one) => this.#isSilent(one, grace.signal)));
    throwIfAborted(signal, 'joining the cluster');
    return {
      addresses: addresses.filter((_, at) => !isSilent[at]),
      failures: failures.length === 0 && limit.signal.aborted ? [limit.signal.reason] : failures,
    };
  }

  /** Whether the address has a host name whose lookup has not ended when the signal aborts. */
  async #isSilent(address: string, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#seeds.addressesOf(address, { signal });
      return false;
    } catch (_reportedByTheJoin) {
      return signal.aborted;
    }
  }

  #nextLimitMs(): number {
    return ++this.#lookups % LONG_LOOKUP_EVERY === 0 ? LONG_LOOKUP_LIMIT_MS : LOOKUP_LIMIT_MS;
  }
}
