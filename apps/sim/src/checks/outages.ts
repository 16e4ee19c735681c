import type { Outage, RequestPath } from './findings.ts';
import { PeriodLog, type Periods } from './periods.ts';

/** When writes and queries failed. A path is absent if the scenario lacks the nodes that serve it. */
export type Outages = Readonly<Partial<Record<RequestPath, Periods>>>;

/**
 * Collects the outages of a run, whatever it asserts. Failures during a new cluster's start do not count. The start ends
 * when the cluster serves with all its nodes ready, or when a request fails after a fault.
 */
export class OutageLog {
  readonly #paths = new Map<
    RequestPath,
    { log: PeriodLog; hasServed: boolean; isStarting: boolean }
  >();
  readonly #coldStartMs: number;

  /** @param coldStartMs how long the cluster cannot serve even without faults, so that no failure until then is due to one. */
  constructor(coldStartMs: number) {
    this.#coldStartMs = coldStartMs;
  }

  /**
   * @param hadFault whether the timeline has begun.
   * @param isForming whether a node has yet to get ready. If one never does, only the time before the first success is dropped.
   */
  see(
    path: RequestPath,
    atMs: number,
    outage: Outage | undefined,
    { hadFault, isForming }: Readonly<Record<'hadFault' | 'isForming', boolean>>,
  ): void {
    if (outage?.isUnserved) return;
    const known = this.#paths.get(path) ?? {
      log: new PeriodLog(),
      hasServed: false,
      isStarting: true,
    };
    if (outage !== undefined && hadFault && atMs >= this.#coldStartMs) known.isStarting = false;
    if (outage === undefined && known.isStarting) {
      if (!known.hasServed || !isForming) known.log = new PeriodLog();
      known.hasServed = true;
      known.isStarting = isForming;
    }
    known.log.see(atMs, outage && { rank: outage.share, share: outage.share, text: outage.reason });
    this.#paths.set(path, known);
  }

  result(): Outages {
    return Object.fromEntries([...this.#paths].map(([path, { log }]) => [path, log.result()]));
  }
}
