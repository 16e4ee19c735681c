import { Deferred, sleep } from '@ml/runtime';
import { isUnhandled } from '../../messages/failure.ts';
import type { FeatureContext } from '../../peers/context.ts';
import { LeaseGrants } from '../core/lease-grants.ts';
import { ReadLease } from '../core/read-lease.ts';
import { NO_VIEW } from '../core/view.ts';
import type { Link, Links } from './links.ts';
import { countOf, idsOf, listOf, TOPIC } from './protocol.ts';

/** The longest that a silent member delays a write. It grows in large clusters, to bound the rate of renewals. */
const MIN_LEASE_MS = 250;
const LEASE_MS_PER_PEER = 25;
const MAX_LEASE_MS = 2000;
const RETRY_MS = 100;

export interface LeasesOptions {
  readonly context: FeatureContext;
  readonly links: Links;
  /** Resolves when this member has all that the peer had at the call. */
  readonly pull: (link: Link) => Promise<void>;
}

/**
 * Takes read leases from the peers while this member reads, and grants them theirs. Nothing is sent until a member of the
 * cluster uses leases, and from then on only for reads and when members change.
 */
export class Leases {
  readonly grants: LeaseGrants = new LeaseGrants();
  readonly #options: LeasesOptions;
  readonly #lease = new ReadLease();
  /** Each link has at most one renewal and one announcement of a view in progress. */
  readonly #renewing = new Set<Link>();
  readonly #announcing = new Set<Link>();
  /** How many of a peer's revocations this member has caught up on. */
  readonly #caughtUp = new WeakMap<Link, number>();
  /** The reads that wait for a lease, in the order of their start. */
  readonly #reads: { readonly startedAt: number; readonly allowed: Deferred<void> }[] = [];
  #lastReadAt: number = Number.NEGATIVE_INFINITY;
  /** A read from this time on starts a renewal. */
  #renewAt: number = Number.NEGATIVE_INFINITY;
  #isUsed: boolean = false;
  #hasStarted: boolean = false;

  constructor(options: LeasesOptions) {
    const { context, links } = options;
    const { clock } = context.runtime;
    this.#options = options;
    links.handle(TOPIC.view, (body, { peer }) => {
      const [number, peers] = listOf(body);
      this.grants.setView(peer.id, { number: countOf(number), peers: idsOf(peers) });
      // A member without sessions takes part too, or each write would have to wait for it.
      this.use();
      return this.#peers;
    });
    links.handle(TOPIC.lease, (body, { peer }) =>
      this.grants.grant(peer.id, clock.now(), countOf(body, MAX_LEASE_MS)),
    );
    links.handle(TOPIC.revoke, (body, from) => {
      const [id, viewNumber] = listOf(body);
      const [holder = ''] = idsOf([id]);
      // This member has acknowledged writes for which it had no memory, so the holder could not get them here.
      if (from.hasMore) return null;
      // A member of release 0.1.0 has no view either, but reads without a lease once it has its copy.
      if (viewNumber === NO_VIEW && !links.isNewcomer(holder)) return null;
      return this.grants.revoke(holder, countOf(viewNumber), clock.now()) ?? null;
    });
    links.peers.watch((change) => {
      if (change.type !== 'removed') return;
      if (change.how === 'left' || change.how === 'ended') this.grants.forget(change.peer.id);
      else this.grants.lose(change.peer.id);
    });
  }

  /** The cluster has reads that need a lease. */
  use(): void {
    if (this.#isUsed) return;
    this.#isUsed = true;
    this.onLinksChanged();
  }

  /** Call it when the member starts alone, and when it has taken its first copy from a cluster. */
  start(): void {
    this.#hasStarted = true;
    if (!this.#isUsed) return;
    this.#lease.restart(this.#peers);
    this.#review();
  }

  onLinksChanged(): void {
    if (!this.#isUsed || !this.#hasStarted) return;
    this.#lease.setPeers(this.#peers);
    this.#review();
  }

  /** What a read that starts now has to wait for, if anything. Never rejects. */
  awaited(): Promise<void> | undefined {
    const now = this.#options.context.runtime.clock.now();
    this.#lastReadAt = now;
    if (now < this.#lease.validUntil) {
      if (now >= this.#renewAt) this.#review();
      return undefined;
    }
    const allowed = new Deferred<void>();
    this.#reads.push({ startedAt: now, allowed });
    this.#review();
    return allowed.promise;
  }

  close(): void {
    for (const { allowed } of this.#reads.splice(0)) allowed.resolve();
  }

  get #peers(): readonly string[] {
    return this.#options.links.all.map(({ peer }) => peer.id);
  }

  /** Lets reads go ahead, and sends the requests that are due. */
  #review(): void {
    const { links, context } = this.#options;
    if (!this.#hasStarted || context.signal.aborted) return;
    const { validUntil, view } = this.#lease;
    // A grant that arrives after its end still serves the reads that started before that, so slow links make progress.
    const later = this.#reads.findIndex(({ startedAt }) => startedAt >= validUntil);
    for (const { allowed } of this.#reads.splice(0, later < 0 ? this.#reads.length : later))
      allowed.resolve();

    const wantedMs = Math.max(MIN_LEASE_MS, view.peers.length * LEASE_MS_PER_PEER);
    const leaseMs = Math.min(MAX_LEASE_MS, wantedMs);
    this.#renewAt = Number.POSITIVE_INFINITY;
    for (const link of links) {
      const { id } = link.peer;
      if (!this.#lease.hasConfirmed(id) && !this.#announcing.has(link))
        void this.#attempt(this.#announcing, link, () => this.#announce(link));
      if (validUntil === Number.POSITIVE_INFINITY || this.#renewing.has(link)) continue;
      const renewAt = this.#lease.grantedUntil(id) - leaseMs / 2;
      if (this.#lastReadAt <= renewAt) this.#renewAt = Math.min(this.#renewAt, renewAt);
      else void this.#attempt(this.#renewing, link, () => this.#renew(link, leaseMs));
    }
  }

  /** Never rejects. */
  async #attempt(busy: Set<Link>, link: Link, step: () => Promise<void>): Promise<void> {
    const { runtime, signal } = this.#options.context;
    busy.add(link);
    try {
      await step();
    } catch (err) {
      runtime.log.debug({ member: link.peer.id, err }, 'a step towards a read lease failed');
      await sleep(runtime, RETRY_MS, { signal }).catch((_closed) => {});
    }
    busy.delete(link);
    this.#review();
  }

  async #renew(link: Link, leaseMs: number): Promise<void> {
    const { context, links, pull } = this.#options;
    const askedAt = context.runtime.clock.now();
    const revocations = await links.request(link, TOPIC.lease, leaseMs).then(countOf, ifUnhandled);
    if (revocations === undefined) {
      // Release 0.1.0 never revokes.
      this.#lease.grant(link.peer.id, askedAt, Number.POSITIVE_INFINITY);
      return;
    }
    if (revocations !== (this.#caughtUp.get(link) ?? 0)) await pull(link);
    this.#caughtUp.set(link, revocations);
    this.#lease.grant(link.peer.id, askedAt, leaseMs);
  }

  async #announce(link: Link): Promise<void> {
    const { context, links, pull } = this.#options;
    const { view } = this.#lease;
    const theirs = await links
      .request(link, TOPIC.view, [view.number, view.peers])
      .then(idsOf, ifUnhandled);
    if (view !== this.#lease.view) return;
    // Two members that join at the same time would not wait for each other's acknowledgements until they have met.
    const unmet = theirs?.find(
      (id) => id !== context.members.id && !links.peers.get(id) && !links.peers.lost.has(id),
    );
    if (unmet !== undefined) throw new RangeError(`this member has not met ${unmet} yet`);
    await pull(link);
    this.#lease.confirm(link.peer.id, view);
  }
}

/** For the answer of a member that knows no leases. */
function ifUnhandled(error: unknown): undefined {
  if (!isUnhandled(error)) throw error;
}
