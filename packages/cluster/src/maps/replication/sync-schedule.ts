import type { Random, Timer } from '@ml/runtime';
import type { FeatureContext } from '../../peers/context.ts';
import type { Table } from '../core/table.ts';
import type { Link, Links } from './links.ts';

/** How often the root is compared with a random peer. */
const SYNC_INTERVAL_MS = 1000;
/**
 * After the members have been unchanged for this long, the root is compared less often. Writers push until they are
 * acknowledged, so only a change of members leaves differences behind.
 */
const CALM_AFTER_MS = 10_000;
const CALM_SYNC_INTERVAL_MS = 5000;
/** The interval for an empty table, once the members have not changed for as long. Many programs use no map. */
const EMPTY_SYNC_INTERVAL_MS = 60_000;

interface SyncScheduleOptions {
  readonly context: FeatureContext;
  readonly random: Random;
  readonly table: Table;
  readonly links: Links;
  readonly onDue: (link: Link) => void;
}

/** Decides when, and with which peer, the table is compared in the background. */
export class SyncSchedule {
  readonly #options: SyncScheduleOptions;
  /** The next comparison with a random peer. Defined whenever there is a link, until the cluster is closed. */
  #timer: Timer | undefined;

  constructor(options: SyncScheduleOptions) {
    this.#options = options;
    options.links.peers.watch(() => this.#syncWithin(SYNC_INTERVAL_MS));
  }

  close(): void {
    this.#timer?.[Symbol.dispose]();
  }

  /** Schedules the next comparison with a random peer, unless it comes soon enough. */
  #syncWithin(ms: number): void {
    const { context, random, onDue } = this.#options;
    const { clock, timers } = context.runtime;
    const isSoon = (this.#timer?.deadline ?? Number.POSITIVE_INFINITY) <= clock.now() + ms;
    if (isSoon || context.signal.aborted) return;
    this.#timer?.[Symbol.dispose]();
    this.#timer = timers.after(ms, () => {
      const links = this.#options.links.all;
      this.#timer = undefined;
      const link = links.length > 0 ? links[random.int(links.length)] : undefined;
      if (link === undefined) return;
      onDue(link);
      this.#syncWithin(this.#syncIntervalMs(clock.now() - this.#options.links.peers.changedAt));
    });
  }

  #syncIntervalMs(calmMs: number): number {
    if (calmMs <= CALM_AFTER_MS) return SYNC_INTERVAL_MS;
    const isUnused = calmMs > EMPTY_SYNC_INTERVAL_MS && this.#options.table.isEmpty;
    return isUnused ? EMPTY_SYNC_INTERVAL_MS : CALM_SYNC_INTERVAL_MS;
  }
}
