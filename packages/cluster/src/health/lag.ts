import type { FeatureContext } from '../peers/context.ts';

/** A member is reported as busy from this lag on. Shorter blocks are common while a program starts. */
const REPORTED_LAG_MS = 900;
/** An episode ends when a member has not been busy for this long. */
const CALM_MS = 10_000;

/** Shows which members are busy: in `status()`, in a metric, and with one log line for each episode. */
export class LagReporter {
  readonly #context: FeatureContext;
  /** When each member that is in an episode was last busy. */
  readonly #busyAt = new Map<string, number>();

  constructor(context: FeatureContext) {
    const { members, metrics, signal } = context;
    this.#context = context;
    members.load.loop.watch((now) => this.#logEpisodes(now));
    metrics.gauge({
      name: 'ml_cluster_member_lag_seconds',
      help: 'Recent peak of the event-loop lag: of this member, and of each other one while it is busy.',
      labels: ['member'],
      aggregator: 'max',
      signal,
      collect: (gauge) => {
        gauge.reset();
        for (const [member, lagMs] of this.#lags) gauge.labels({ member }).set(lagMs / 1000);
      },
    });
  }

  /** The lag of each busy member in milliseconds, by id. */
  get busy(): ReadonlyMap<string, number> {
    return new Map(this.#lags.filter(([, lagMs]) => lagMs >= REPORTED_LAG_MS));
  }

  get #lags(): readonly (readonly [id: string, lagMs: number])[] {
    const { members, runtime } = this.#context;
    const { loop, busyPeers } = members.load;
    return [
      [members.id, Math.round(loop.peakLagMs(runtime.clock.now()))],
      ...Array.from(busyPeers, ([id, { peakMs }]) => [id, Math.round(peakMs)] as const),
    ];
  }

  #logEpisodes(now: number): void {
    for (const [member, lagMs] of this.busy) {
      if (!this.#busyAt.has(member)) {
        this.#context.runtime.log.warn(
          { member, lagMs },
          'a member is busy: its event loop lags, so calls that need it are slow',
        );
      }
      this.#busyAt.set(member, now);
    }
    for (const [member, at] of this.#busyAt) if (now - at > CALM_MS) this.#busyAt.delete(member);
  }
}
