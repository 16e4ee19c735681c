import { asRegisterer, type Gauge, type PromRegistry, type Registerer } from '@ml/metrics';
import {
  checkOptions,
  LimitedLog,
  numberOf,
  onAbort,
  type Runtime,
  untilAborted,
} from '@ml/runtime';
import { DnsLookupError } from './errors.ts';
import { type LookupResult, lookup, MAX_RECORDS } from './lookup.ts';
import { type DnsMetrics, registerDnsMetrics } from './metrics.ts';
import type { Resolver } from './resolver.ts';
import { isDynamic, joinEntries, parseSpec } from './spec.ts';

/** The default of {@link DnsProviderOptions.keepLastGoodMs}: 10 minutes. */
export const DEFAULT_KEEP_LAST_GOOD_MS = 600_000;
/** A join that fails looks its names up again every few seconds. The same problem is logged once in this time. */
const LOG_INTERVAL_MS = 60_000;
const LOOKUP = 'a DNS lookup';

/** Options of {@link DnsProvider}. */
export interface DnsProviderOptions {
  readonly resolver: Resolver;
  readonly runtime: Pick<Runtime, 'clock' | 'log'>;
  /** Default: no metrics. */
  readonly metrics?: Registerer | PromRegistry;
  /** When it aborts, the metrics are no longer updated, so that the provider can be freed. */
  readonly signal?: AbortSignal;
  /**
   * How long to keep the last addresses of a name that no longer exists, in milliseconds. 0 drops them at once, as in
   * dskit. While lookups fail, the addresses are always kept. Default 10 minutes.
   */
  readonly keepLastGoodMs?: number;
}

/** The result of {@link DnsProvider.resolve}. */
export interface Resolution {
  /** The addresses of all entries, in their order and without duplicates. Kept ones are included. */
  readonly addresses: readonly string[];
  /** An error for each entry that could not be looked up or is malformed. */
  readonly failures: readonly DnsLookupError[];
  /** Entries whose name does not exist, even if their last addresses were kept. */
  readonly notFound: readonly string[];
}

interface Limits {
  readonly signal?: AbortSignal;
  readonly deadline?: AbortSignal;
}

interface Entry {
  readonly addresses: readonly string[];
  /** When addresses were found last, as {@link Clock.now}. */
  readonly goodAt: number;
  readonly ambiguousPorts: readonly number[];
}

type Outcome =
  | { readonly type: 'found'; readonly result: LookupResult }
  | { readonly type: 'notFound' }
  /** `partial`: the addresses of the SRV targets that were answered. */
  | {
      readonly type: 'failed';
      readonly error: DnsLookupError;
      readonly partial: readonly string[];
    };

/** Looks up join entries, and keeps the last addresses while that fails. As the DNS provider of dskit. D-8 D-9 D-20 */
export class DnsProvider {
  readonly #resolver: Resolver;
  readonly #runtime: Pick<Runtime, 'clock' | 'log'>;
  readonly #limitedLog: LimitedLog;
  readonly #keepLastGoodMs: number;
  readonly #metrics: DnsMetrics | undefined;
  #entries: ReadonlyMap<string, Entry> = new Map();

  constructor(options: DnsProviderOptions) {
    checkOptions(
      'DnsProvider',
      options,
      { resolver: true, runtime: true, metrics: true, signal: true, keepLastGoodMs: true },
      options.runtime.log,
    );
    this.#resolver = options.resolver;
    this.#runtime = options.runtime;
    this.#limitedLog = new LimitedLog(options.runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#keepLastGoodMs = numberOf(
      options.keepLastGoodMs ?? DEFAULT_KEEP_LAST_GOOD_MS,
      'keepLastGoodMs',
      DEFAULT_KEEP_LAST_GOOD_MS,
    );
    const collect = (gauge: Gauge<'addr'>): void => this.#collect(gauge);
    this.#metrics =
      options.metrics && registerDnsMetrics(asRegisterer(options.metrics), collect, options.signal);
  }

  /**
   * Looks up all entries that have a prefix, and returns the others as they are. Entries that are missing in this call
   * are forgotten. Failed lookups are in the result; only an aborted signal makes this throw.
   * @param options.deadline when it aborts, open lookups count as failed, and the result has what the others found
   */
  async resolve(
    specs: readonly string[],
    options: { readonly signal?: AbortSignal; readonly deadline?: AbortSignal } = {},
  ): Promise<Resolution> {
    checkOptions('resolve', options, { signal: true, deadline: true }, this.#runtime.log);
    const given: unknown = specs;
    const names = [...new Set(typeof given === 'string' ? joinEntries(given) : specs)];
    const outcomes = await Promise.all(names.map((spec) => this.#lookUp(spec, options)));
    options.signal?.throwIfAborted();
    const entries = new Map<string, Entry>();
    const failures: DnsLookupError[] = [];
    const notFound: string[] = [];
    outcomes.forEach((outcome, index) => {
      const spec = names[index] ?? '';
      if (outcome.type === 'failed') failures.push(outcome.error);
      if (outcome.type === 'notFound') notFound.push(spec);
      entries.set(spec, this.#next(spec, outcome));
    });
    this.#entries = entries;
    return { addresses: unique(entries.values()), failures, notFound };
  }

  /** The addresses of the last call of {@link resolve}, sorted. @deprecated Use its result. */
  addresses(): readonly string[] {
    return unique(this.#entries.values()).sort((a, b) => (a < b ? -1 : 1));
  }

  /** The addresses of a host name, as {@link Resolver.lookupAddresses}. They are not kept. */
  lookupHost(
    host: string,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<readonly string[]> {
    return untilAborted(this.#resolver.lookupAddresses(host, options), options.signal, LOOKUP);
  }

  async #lookUp(text: string, limits: Limits): Promise<Outcome> {
    const stop = new AbortController();
    const { signal } = stop;
    using _aborted = onAbort(limits.signal, ({ reason }) => stop.abort(reason));
    using _late = onAbort(limits.deadline, ({ reason }) => stop.abort(reason));
    const partial: string[] = [];
    const onTarget = (addresses: readonly string[]): void => void partial.push(...addresses);
    try {
      if (isDynamic(text)) this.#metrics?.lookups.inc();
      const found = lookup(parseSpec(text), { resolver: this.#resolver, signal, onTarget });
      // A custom resolver may ignore the signal.
      const result = await untilAborted(found, isDynamic(text) ? signal : undefined, LOOKUP);
      return result.addresses.length === 0 ? { type: 'notFound' } : { type: 'found', result };
    } catch (cause) {
      if (limits.signal?.aborted !== true) this.#metrics?.failures.inc();
      const error = new DnsLookupError(text, cause);
      return { type: 'failed', error, partial };
    }
  }

  #next(spec: string, outcome: Outcome): Entry {
    const { clock, log } = this.#runtime;
    const last = this.#entries.get(spec);
    switch (outcome.type) {
      case 'found': {
        const { addresses, ambiguousPorts, dropped } = outcome.result;
        if (dropped > 0) log.warn({ entry: spec, dropped }, 'dns answer cut: too many records');
        if (ambiguousPorts.length > 1 && String(ambiguousPorts) !== String(last?.ambiguousPorts)) {
          log.warn(
            { entry: spec, ports: ambiguousPorts.join(',') },
            'srv records give one target several ports: give the port in the entry, or query the name of one port (_port._tcp.service)',
          );
        }
        return { addresses, ambiguousPorts, goodAt: clock.now() };
      }
      case 'notFound':
        return this.#keep(spec, last);
      case 'failed': {
        const kept = last?.addresses.length ?? 0;
        const fields = { entry: spec, err: outcome.error, kept };
        this.#limitedLog.warn(fields, 'dns lookup failed', `${spec} ${kept}`);
        const entry = last ?? NOTHING;
        const addresses = [...new Set([...outcome.partial, ...entry.addresses])];
        return { ...entry, addresses: addresses.slice(0, MAX_RECORDS) };
      }
    }
  }

  #keep(spec: string, last: Entry | undefined): Entry {
    const { clock } = this.#runtime;
    const isKept = last !== undefined && clock.now() - last.goodAt < this.#keepLastGoodMs;
    const entry = isKept ? last : NOTHING;
    const kept = entry.addresses.length;
    this.#limitedLog.warn({ entry: spec, kept }, 'dns name not found', `${spec} ${kept}`);
    return entry;
  }

  #collect(gauge: Gauge<'addr'>): void {
    gauge.reset();
    for (const [spec, entry] of this.#entries) {
      gauge.labels({ addr: spec }).set(entry.addresses.length);
    }
  }
}

const NOTHING: Entry = { addresses: [], ambiguousPorts: [], goodAt: 0 };

function unique(entries: Iterable<Entry>): string[] {
  return [...new Set([...entries].flatMap((entry) => entry.addresses))];
}
