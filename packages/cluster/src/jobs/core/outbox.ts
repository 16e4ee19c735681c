import { Owners } from '../../members/rendezvous.ts';
import type { Context } from './context.ts';
import type { Member, Roll } from './document.ts';
import type { Replica } from './replica.ts';
import type { Requests } from './requests.ts';
import { type Claim, keyOf, type Report } from './run.ts';

/** Each job has a preferred member, which spreads jobs over the cluster. The others claim this much later. */
const YIELD_MS = 10;
const REPEAT_MS = 1000;
const MAX_ITEMS = 1000;

/** The leader and the state of its group. When one of them changes, all requests are repeated at once. */
type Addressee = Pick<Replica, 'group' | 'term' | 'leaderId' | 'stage'> & {
  readonly isSeated: boolean;
};

/** Sends the requests of this process to the leader, and repeats them until they are answered. */
export class Outbox {
  readonly #context: Context;
  readonly #replica: Replica;
  readonly #requests: Requests;
  /** Claims that were not sent yet, and when to send them. */
  readonly #queued = new Map<string, number>();
  #reports: Report[] = [];
  #dueAt: number = Number.POSITIVE_INFINITY;
  #repeatAt = 0;
  #sentTo: Addressee | undefined;
  #isLeaving: boolean = false;
  #owners: { readonly roll: Roll; readonly owners: Owners<Member> } | undefined;

  constructor(context: Context, replica: Replica, requests: Requests) {
    this.#context = context;
    this.#replica = replica;
    this.#requests = requests;
  }

  get dueAt(): number {
    if (this.#hasNewAddressee) return this.#context.time.now;
    // Most claims are answered before they are sent.
    const isIdle = this.#requests.claims.size === 0 && this.#reports.length === 0;
    return isIdle ? Number.POSITIVE_INFINITY : this.#dueAt;
  }

  claim(claim: Claim): void {
    const { now, unixMs } = this.#context.time;
    // The margin of a proven group covers clock skew, but not a claim that comes early as well.
    const earlyMs = claim.atMostOnce ? Math.max(0, claim.at - unixMs) : 0;
    const sendAt = now + earlyMs + (this.#isPreferred(claim.job) ? 0 : YIELD_MS);
    this.#queued.set(keyOf(claim), sendAt);
    this.#dueAt = Math.min(this.#dueAt, sendAt);
  }

  report(report: Report | undefined): void {
    if (report === undefined) return;
    this.#reports.push(report);
    this.#dueAt = this.#context.time.now;
  }

  leave(): void {
    this.#isLeaving = true;
    this.#repeatAt = 0;
  }

  send(): void {
    const { now } = this.#context.time;
    const repeats = now >= this.#repeatAt || this.#hasNewAddressee;
    if (!repeats && now < this.#dueAt) return;
    let claims = this.#takeDue();
    let reports = this.#reports.splice(0);
    if (repeats) {
      this.#repeatAt = now + REPEAT_MS;
      const { group, term, leaderId, stage, seat } = this.#replica;
      this.#sentTo = { group, term, leaderId, stage, isSeated: seat !== undefined };
      const open = [...this.#requests.claims];
      claims = open.filter(([key]) => !this.#queued.has(key)).map(([, claim]) => claim);
      reports = this.#openReports();
    }
    const { leaderId } = this.#replica;
    if (leaderId === undefined) return;
    for (let from = 0; from < Math.max(claims.length, reports.length); from += MAX_ITEMS) {
      this.#replica.send([leaderId], {
        type: 'request',
        claims: claims.slice(from, from + MAX_ITEMS),
        reports: reports.slice(from, from + MAX_ITEMS),
      });
    }
    if (this.#isLeaving && repeats) this.#replica.send([leaderId], { type: 'leave' });
  }

  get #hasNewAddressee(): boolean {
    const { group, term, leaderId, stage, seat } = this.#replica;
    const last = this.#sentTo;
    return (
      last?.group !== group ||
      last.term !== term ||
      last.leaderId !== leaderId ||
      last.stage !== stage ||
      last.isSeated !== (seat !== undefined)
    );
  }

  #takeDue(): Claim[] {
    const due: Claim[] = [];
    this.#dueAt = Number.POSITIVE_INFINITY;
    for (const [key, sendAt] of this.#queued) {
      const claim = this.#requests.claims.get(key);
      if (claim !== undefined && sendAt > this.#context.time.now) {
        this.#dueAt = Math.min(this.#dueAt, sendAt);
        continue;
      }
      this.#queued.delete(key);
      if (claim !== undefined) due.push(claim);
    }
    return due;
  }

  /** A report on a run whose record was pruned would never be answered. */
  #openReports(): Report[] {
    const { reports } = this.#requests;
    for (const [key, report] of reports) {
      if (this.#replica.document?.table.get(report) === undefined) reports.delete(key);
    }
    return [...reports.values()];
  }

  #isPreferred(job: string): boolean {
    const roll = this.#replica.document?.roll;
    if (roll === undefined) return true;
    if (this.#owners?.roll !== roll) this.#owners = { roll, owners: new Owners(roll.members) };
    return this.#owners.owners.first(job)?.id === this.#context.options.id;
  }
}
