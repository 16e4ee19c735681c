import type { Configuration, Member } from '../../consensus/core/configuration.ts';
import type { Consensus } from '../../consensus/core/consensus.ts';
import { Owners } from '../../members/rendezvous.ts';
import type { Request } from './grants.ts';
import type { Requests } from './requests.ts';
import { type Claim, keyOf, type Report } from './run.ts';
import type { RunTable } from './run-table.ts';

/** Each job has a preferred member, which spreads jobs over the cluster. The others claim this much later. */
const YIELD_MS = 10;
const MAX_ITEMS = 1000;

/** Sends the claims and reports of this process to the leader, in batches. */
export class RequestSender {
  readonly #consensus: Consensus;
  readonly #requests: Requests;
  /** Claims that were not sent yet, and when to send them. */
  readonly #queued = new Map<string, number>();
  #reports: Report[] = [];
  #dueAt: number = Number.POSITIVE_INFINITY;
  #owners: { readonly of: Configuration; readonly owners: Owners<Member> } | undefined;

  constructor(consensus: Consensus, requests: Requests) {
    this.#consensus = consensus;
    this.#requests = requests;
  }

  get dueAt(): number {
    // The preferred member's record usually settles a queued claim, which then need not be sent.
    const isIdle = this.#requests.claims.size === 0 && this.#reports.length === 0;
    return isIdle ? Number.POSITIVE_INFINITY : this.#dueAt;
  }

  claim(claim: Claim): void {
    const { now, unixMs } = this.#consensus.time;
    // Hold an `atMostOnce` claim until its due time. The margin in `provenFrom` covers clock skew, but not an early
    // claim on top of that.
    const earlyMs = claim.atMostOnce ? Math.max(0, claim.at - unixMs) : 0;
    const sendAt = now + earlyMs + (this.#isPreferred(claim.job) ? 0 : YIELD_MS);
    this.#queued.set(keyOf(claim), sendAt);
    this.#dueAt = Math.min(this.#dueAt, sendAt);
  }

  report(report: Report | undefined): void {
    if (report === undefined) return;
    this.#reports.push(report);
    this.#dueAt = this.#consensus.time.now;
  }

  send(repeats: boolean, table: RunTable): void {
    if (!repeats && this.#consensus.time.now < this.#dueAt) return;
    let claims = this.#takeDue();
    let reports = this.#reports.splice(0);
    if (repeats) {
      const open = this.#requests;
      // A report on a run whose record was pruned would never be answered.
      for (const [key, report] of open.reports) if (!table.get(report)) open.reports.delete(key);
      claims = [...open.claims].filter(([key]) => !this.#queued.has(key)).map(([, claim]) => claim);
      reports = [...open.reports.values()];
    }
    for (let from = 0; from < Math.max(claims.length, reports.length); from += MAX_ITEMS) {
      this.#consensus.request({
        claims: claims.slice(from, from + MAX_ITEMS),
        reports: reports.slice(from, from + MAX_ITEMS),
      } satisfies Request);
    }
  }

  #takeDue(): Claim[] {
    const due: Claim[] = [];
    this.#dueAt = Number.POSITIVE_INFINITY;
    for (const [key, sendAt] of this.#queued) {
      const claim = this.#requests.claims.get(key);
      if (claim !== undefined && sendAt > this.#consensus.time.now) {
        this.#dueAt = Math.min(this.#dueAt, sendAt);
        continue;
      }
      this.#queued.delete(key);
      if (claim !== undefined) due.push(claim);
    }
    return due;
  }

  #isPreferred(job: string): boolean {
    const { configuration, options } = this.#consensus;
    if (configuration === undefined) return true;
    if (this.#owners?.of !== configuration) {
      this.#owners = { of: configuration, owners: new Owners(configuration.members) };
    }
    return this.#owners.owners.first(job)?.id === options.id;
  }
}
