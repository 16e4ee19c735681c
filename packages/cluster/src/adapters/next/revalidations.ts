import { LimitedLog, MlError, type Runtime } from '@ml/runtime';
import type { Cluster } from '../../api.ts';
import type { ClusterMap } from '../../maps/cluster-map.ts';
import type { Durations, NextInternals } from './node-internals.ts';
import { publishingCache } from './publishing-cache.ts';

/** The map in which `shareCache` keeps the time of each tag's last revalidation. */
export const SHARE_CACHE_TAGS = 'next:revalidated';
/** Next.js's "never", in seconds. JSON has no Infinity. */
const NEVER_S = 0xff_ff_ff_fe;
/** How long a revalidation waits for a replica that does not answer. */
const ACK_TIMEOUT_MS = 2000;
const LOG_INTERVAL_MS = 60_000;

/** The last revalidation of a tag. */
interface Revalidation {
  /** The process that made it, and its count of revalidations. */
  readonly id: string;
  /** The build that this process ran. */
  readonly build?: string;
  readonly atUnixMs: number;
  /** Absent if the entries expire at once. */
  readonly durations?: Durations;
}

/** Keeps the tags of this process's Next.js in step with those of the other members. */
export class Revalidations {
  readonly #cluster: Cluster;
  readonly #next: NextInternals;
  readonly #runtime: Runtime;
  readonly #log: LimitedLog;
  readonly #ttlMs: number;
  readonly #shared: ClusterMap<Revalidation>;
  /** The start of the ids of this process. A member's name can be that of a former process. */
  readonly #self: string;
  #count = 0;

  constructor(cluster: Cluster, next: NextInternals, ttlMs: number) {
    this.#cluster = cluster;
    this.#next = next;
    this.#runtime = cluster.kv.runtime;
    this.#log = new LimitedLog(this.#runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#ttlMs = ttlMs;
    this.#shared = cluster.map<Revalidation>('next:revalidations');
    this.#self = `${this.#runtime.random.float().toString(36).slice(2)}/`;
  }

  /** Resolves when Next.js knows all earlier revalidations. */
  async start(): Promise<void> {
    const builtAt = await this.#dateOfBuild();
    this.#next.install(publishingCache(this.#next, this.#publish.bind(this)));
    await this.#follow(this.#shared, builtAt, (revalidation) => revalidation);
    // Otherwise, what the old replicas revalidate during the deploy that replaces `shareCache` would stay cached here.
    await this.#follow(this.#cluster.map<number>(SHARE_CACHE_TAGS), builtAt, (atUnixMs) => ({
      id: String(atUnixMs),
      atUnixMs,
    }));
  }

  /**
   * The earliest date that any replica has found for this build. A copy renews the dates of the files, so by its own files
   * a late replica would take the build's pages for newer than a revalidation that the others have applied.
   */
  async #dateOfBuild(): Promise<number> {
    const { build, builtAtUnixMs } = this.#next;
    const builds = this.#cluster.map<number>('next:builds');
    const known = (await builds.get(build)) ?? this.#runtime.clock.unixMs();
    const earliest = Math.min(known, builtAtUnixMs);
    // A full memory budget or a database outage must not keep the site from starting.
    await builds.set(build, earliest, { ttlMs: this.#ttlMs }).catch((err: unknown) => {
      this.#log.warn({ err }, 'could not store the date of this Next.js build');
    });
    return earliest;
  }

  /** Applies the revalidations in `map` that came after the build, and from then on each new one. */
  async #follow<Value>(
    map: ClusterMap<Value>,
    builtAt: number,
    parse: (value: Value) => Revalidation,
  ): Promise<void> {
    /** Applying a revalidation twice would discard the entries that were loaded in between. */
    const appliedIds = new Map<string, string>();
    const changes = map.changes();
    for (const [tag, value] of await map.entries()) {
      const { id, build, atUnixMs } = parse(value);
      appliedIds.set(tag, id);
      // Without its durations: the build's page can be much older than the one that the other replicas serve stale.
      if (build === this.#next.build || atUnixMs >= builtAt) this.#expire(tag);
    }

    const apply = (tag: string, { id, durations }: Revalidation): void => {
      if (appliedIds.get(tag) === id) return;
      appliedIds.set(tag, id);
      if (!id.startsWith(this.#self)) this.#expire(tag, durations);
    };
    const applyChanges = async (): Promise<void> => {
      for await (const change of changes) {
        if (change.type === 'set') apply(change.key, parse(change.value));
        else if (change.type === 'delete') appliedIds.delete(change.key);
        else for (const [tag, value] of await map.entries()) apply(tag, parse(value));
      }
    };
    applyChanges().catch((err: unknown) => {
      if (!MlError.is(err, 'ML_KV_CLOSED'))
        this.#runtime.log.error({ err }, 'Next.js no longer gets the revalidations of others');
    });
  }

  /** As of now: by the time of a sender whose clock is behind, our entries would look newer than the revalidation. */
  #expire(tag: string, durations?: Durations): void {
    void new this.#next.FileCache({}).revalidateTag(tag, durations);
  }

  async #publish(tags: readonly string[], given?: Durations): Promise<void> {
    this.#count += 1;
    const revalidation = {
      id: this.#self + this.#count,
      build: this.#next.build,
      atUnixMs: this.#runtime.clock.unixMs(),
      ...(given && {
        durations: given.expire === undefined ? {} : { expire: Math.min(given.expire, NEVER_S) },
      }),
    };
    const options = { ttlMs: this.#ttlMs, waitForReplicas: true, timeoutMs: ACK_TIMEOUT_MS };
    const unlessLate = (err: unknown): void => {
      if (!MlError.is(err, 'ML_TIMEOUT')) throw err;
      this.#log.warn({ err }, 'a replica serves old pages until it gets a revalidation');
    };
    await Promise.all(
      tags.map((tag) => this.#shared.set(tag, revalidation, options).catch(unlessLate)),
    );
  }
}
