import type { OptionRules } from '@ml/runtime/internal';
import { checkRules, isListOfStrings } from '../../arguments.ts';
import { ClusterOptionsError } from '../../errors.ts';
import type { MapStore } from './store.ts';

/** The long form of the option `persist`. Give all processes the same. */
export interface PersistOptions<Store = string | MapStore> {
  /** The path or the `file:` URL of a SQLite file, or `postgresStore(pool)`. */
  readonly store: Store;
  /** Names of maps that stay in memory only. Default: none. */
  readonly exclude?: readonly string[] | undefined;
  /**
   * What a write with `waitForReplicas`, such as a login, does while the database is unreachable: `reject` with a
   * `PersistError`, or `continue` with the replicas alone. Default `reject`.
   */
  readonly onOutage?: 'reject' | 'continue' | undefined;
  /**
   * With a database for each replica: how long a cold start waits for the replicas that may have a newer one, before it serves
   * without them. `Infinity` never serves stale data, but blocks the start when a volume is lost. Default 25 s.
   */
  readonly peerWaitMs?: number | undefined;
  /**
   * Merges a database of another cluster into the running one, for good: of two writes to a key, the later one wins. Give the
   * lineage that the `PersistError` names. Any other is still refused. Default: none.
   */
  readonly mergeLineage?: string | undefined;
  /**
   * Writes the items again that were dropped from this database without a tombstone, within the last 7 days. Give the `batch` of
   * the warning in the log. A batch is recovered once. Default: none.
   */
  readonly recoverDropped?: string | undefined;
}

const WANTED = 'the path of a SQLite file, or postgresStore(pool) from @ml/cluster/postgres';
const isId = (value: unknown): boolean => typeof value === 'string' && /^[\w:.-]+$/.test(value);
const RULES: OptionRules<PersistOptions<MapStore>> = {
  store: [(value) => typeof Object(value).openMaps === 'function', WANTED],
  exclude: [isListOfStrings, 'an array of map names'],
  onOutage: [(value) => value === 'reject' || value === 'continue', '"reject" or "continue"'],
  peerWaitMs: [(value) => typeof value === 'number' && value >= 0, 'a non-negative number'],
  mergeLineage: [isId, 'the lineage that the PersistError names, as a string'],
  recoverDropped: [isId, 'the batch that the log names, as a string'],
};

/** @throws {ClusterOptionsError} */
export function checkPersist(options: PersistOptions<MapStore>): void {
  if (Object(options).store === undefined)
    throw new ClusterOptionsError(`the option persist has no store; use ${WANTED}`);
  checkRules('the option persist', options, RULES);
}
