import type { Outage, RequestPath } from './findings.ts';
import { PeriodLog, type Periods } from './periods.ts';

/** When writes and queries failed. A path is absent if the scenario lacks the nodes that serve it. */
export type Outages = Readonly<Partial<Record<RequestPath, Periods>>>;

/**
 * Collects the outages of a run, even if no assertion needs them. Failures before a new cluster first serves with all its
 * nodes ready do not count, unless a fault may have caused them.
 */
export class OutageLog {
  readonly #paths = new Map<
    RequestPath,
    { log: PeriodLog; hasServed: boolean; hasFormed: boolean; lastFailureMs: number }
  >();
  readonly #coldStartMs: number;

  /** @param coldStartMs how long a healthy cluster needs to start. Earlier failures are not attributed to a fault. */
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
      hasFormed: false,
      lastFailureMs: -1,
    };
    if (outage !== undefined) known.lastFailureMs = atMs;
    const mayBeDueToFault = hadFault && known.lastFailureMs >= this.#coldStartMs;
    if (outage === undefined && !mayBeDueToFault && !known.hasFormed) {
      if (!known.hasServed || !isForming) known.log = new PeriodLog();
      known.hasServed = true;
      known.hasFormed = !isForming;
    }
    known.log.see(atMs, outage && { rank: outage.share, share: outage.share, text: outage.reason });
    this.#paths.set(path, known);
  }

  result(): Outages {
    return Object.fromEntries([...this.#paths].map(([path, { log }]) => [path, log.result()]));
  }
}
