import type { FeatureContext } from '../peers/context.ts';
import type { Feature, NotReady, Problems } from '../peers/feature.ts';

/** A member is reported as busy from this lag on. Shorter blocks are common while a program starts. */
const REPORTED_LAG_MS = 900;
/** A peer that has reported no lag is logged as busy after this much silence. By then a dead connection has been replaced. */
const LOGGED_SILENCE_MS = 5000;
/** An *episode* is one period in which a member is busy. It ends when the member has not been busy for this long. */
const CALM_MS = 10_000;

/** Shows which members are busy: in `status()`, in a metric, and with one log line for each episode. */
export class LagReporter implements Feature {
  readonly #context: FeatureContext;
  /** When each member that is in an episode was last busy. */
  readonly #busyAt = new Map<string, number>();
  readonly #hasLoaded: () => boolean;
  /** Whether this member has been ready. It then stays ready even if it hears of a new member that has not answered. */
  #wasReady: boolean = false;

  /** @param hasLoaded whether the member has found its cluster and has the maps */
  constructor(context: FeatureContext, hasLoaded: () => boolean) {
    const { members, metrics, signal } = context;
    this.#context = context;
    this.#hasLoaded = hasLoaded;
    members.health.watchTicks((now) => this.#logEpisodes(now));
    metrics.gauge({
      name: 'ml_cluster_member_lag_seconds',
      help: 'Recent peak of the event-loop lag of a member. This member always has a series, and another member has one while it is busy.',
      labels: ['member'],
      aggregator: 'max',
      signal,
      collect: (gauge) => {
        gauge.reset();
        for (const [member, lagMs] of this.#lags) gauge.labels({ member }).set(lagMs / 1000);
      },
    });
  }

  notReady(): NotReady | undefined {
    const { holder } = this.#context.members.health.core;
    const id = holder.hasMetAll || this.#wasReady ? undefined : holder.unmet;
    this.#wasReady ||= id === undefined && this.#hasLoaded();
    if (id === undefined) return undefined;
    return { code: 'joining', message: `the other members count ${id}, which has not answered` };
  }

  problems(): Problems {
    const { members, runtime } = this.#context;
    const ids = members.health.core.withholders(runtime.clock.now());
    if (ids.length === 0) return {};
    return {
      lease: `this member was blocked, and its calls wait for a lease from ${ids.join(', ')}; restart whichever hangs`,
    };
  }

  /** The lag of each busy member in milliseconds, by id. */
  get busy(): ReadonlyMap<string, number> {
    return new Map(this.#lags.filter(([, lagMs]) => lagMs >= REPORTED_LAG_MS));
  }

  get #lags(): readonly (readonly [id: string, lagMs: number])[] {
    const { members, runtime } = this.#context;
    const { core } = members.health;
    const now = runtime.clock.now();
    return [
      [members.id, Math.round(core.loop.peakLagMs(now))],
      ...Array.from(core.busyPeers(now), ([id, { peakMs }]) => [id, Math.round(peakMs)] as const),
    ];
  }

  #logEpisodes(now: number): void {
    for (const [member, lagMs] of this.busy) {
      if (!this.#busyAt.has(member)) {
        if (!this.#isCertain(member, lagMs)) continue;
        this.#warn(now, member, lagMs);
      }
      this.#busyAt.set(member, now);
    }
    for (const [member, at] of this.#busyAt) if (now - at > CALM_MS) this.#busyAt.delete(member);
  }

  /** Whether a member is certainly busy. False while a dead connection could also explain its silence. */
  #isCertain(member: string, lagMs: number): boolean {
    const { id, health } = this.#context.members;
    return member === id || lagMs >= LOGGED_SILENCE_MS || health.hasAnnouncedLag(member);
  }

  #warn(now: number, member: string, lagMs: number): void {
    const { members, runtime } = this.#context;
    if (member === members.id) members.health.core.loop.warn(now, runtime.log);
    else
      runtime.log.warn(
        { member, lagMs },
        'a member is busy: its event loop lags, so calls that need it are slow',
      );
  }
}
