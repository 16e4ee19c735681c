import type { Logger } from '@ml/runtime';
import { MAX_RESET_BYTES, MAX_SHARE_BYTES, type ShareLimits } from '../../counters/share-limits.ts';
import { EPHEMERAL_KEY } from '../../ephemeral/codec.ts';
import { MAX_BYTES as MAX_EPHEMERAL_BYTES } from '../../ephemeral/leases.ts';
import type { MemberLeases } from '../../ephemeral/member-leases.ts';
import type { LimitName } from '../../errors.ts';
import type { KvStore } from '../../store/store.ts';
import { VALUES_KEY } from '../../values/codec.ts';
import { MAX_TOMBSTONE_BYTES, MAX_VALUES_BYTES } from '../../values/limits.ts';
import type { MemberValues } from '../../values/member-values.ts';

const WARN_AT = 0.5;
/** A limit warns again once it has been below this ratio, so that a store which stays near `WARN_AT` warns only once. */
const RESET_BELOW = 0.4;

/** The parts of a member that have limits. */
interface Member {
  readonly store: KvStore;
  readonly values: Pick<MemberValues, 'plain'>;
  readonly leases: Pick<MemberLeases, 'valueBytes'>;
  readonly shareLimits: ShareLimits;
}

interface Limit {
  /** The share of the limit that is used. */
  readonly ratio: (member: Member) => number;
  /** A cheap upper bound, for a `ratio` that is too costly to read after each write. */
  readonly atMost?: (member: Member) => number;
  /** The only key of the store that counts towards the limit. Default: any key may. */
  readonly key?: string;
  readonly remedy: string;
}

/**
 * Every limit of the whole store that can refuse a write. The errors of such refusals need a `LimitName`, and each name
 * needs a row here, which gives it a warning, a gauge and with that the alerts.
 */
const LIMITS: Readonly<Record<LimitName, Limit>> = {
  store_keys: {
    ratio: ({ store }) => store.budgets.keysRatio,
    remedy: 'delete unused keys and counters, or raise the limit on keys',
  },
  store_bytes: {
    ratio: ({ store }) => store.budgets.bytesRatio(),
    atMost: ({ store }) => store.budgets.maxBytesRatio,
    remedy: 'delete unused keys and counters, or raise the limit on bytes',
  },
  plain_values: {
    ratio: ({ values }) => values.plain.index.bytes / MAX_VALUES_BYTES,
    key: VALUES_KEY,
    remedy: 'delete or shorten plain values',
  },
  plain_deletes: {
    ratio: ({ values }) => values.plain.index.tombstoneBytes / MAX_TOMBSTONE_BYTES,
    key: VALUES_KEY,
    remedy: 'delete fewer distinct plain values, or use ephemeral values for short-lived keys',
  },
  ephemeral_values: {
    ratio: ({ leases }) => leases.valueBytes / MAX_EPHEMERAL_BYTES,
    key: EPHEMERAL_KEY,
    remedy: 'write fewer ephemeral values, or let them expire sooner',
  },
  counter_shares: {
    ratio: ({ shareLimits }) => shareLimits.shareBytes / MAX_SHARE_BYTES,
    remedy: 'delete unused counters, or free the shares that crashes have left',
  },
  counter_deletes: {
    ratio: ({ shareLimits }) => shareLimits.resetBytes / MAX_RESET_BYTES,
    remedy: 'delete counters less often',
  },
};

const ROWS = Object.entries(LIMITS);
const ROWS_OF_ANY_KEY = ROWS.filter(([, { key }]) => key === undefined);

/** Tells how much of each limit a member uses, and warns at half of it, long before a write is refused. */
export class Limits {
  readonly #member: Member;
  readonly #log: Logger;
  readonly #warned = new Set<string>();

  constructor(member: Member, log: Logger) {
    this.#member = member;
    this.#log = log;
    for (const [name, limit] of ROWS) {
      if (limit.key === undefined) continue;
      member.store.watchers.addKey(limit.key, { changed: () => this.#check(name, limit) });
    }
  }

  /** The used share of each limit, by its name. */
  ratios(): ReadonlyMap<string, number> {
    return new Map(ROWS.map(([name, { ratio }]) => [name, ratio(this.#member)]));
  }

  /** Call it after each change of the store. */
  onChange(): void {
    for (const [name, limit] of ROWS_OF_ANY_KEY) this.#check(name, limit);
  }

  #check(name: string, { ratio, atMost = ratio, remedy }: Limit): void {
    const bound = atMost(this.#member);
    if (bound < RESET_BELOW) this.#warned.delete(name);
    if (bound < WARN_AT || this.#warned.has(name)) return;
    const usedRatio = ratio(this.#member);
    if (usedRatio < WARN_AT) return;
    this.#warned.add(name);
    this.#log.warn({ limit: name, usedRatio }, `the store is half full: ${remedy}`);
  }
}
