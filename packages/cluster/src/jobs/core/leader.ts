import type { Census } from './census.ts';
import type { Context } from './context.ts';
import { type Change, isQuorum, type Member, type Roll, type Snapshot } from './document.ts';
import { Followers, LATE_MS, type Office } from './followers.ts';
import { Grants } from './grants.ts';
import type { GroupMessage, MessageOf } from './messages.ts';
import { type Claim, isComplete, keyOf, REFUSALS, type Report } from './run.ts';
import type { TableChange } from './run-table.ts';
import { type Applicant, minimumOf, nextRoll } from './seating.ts';

/** A leader that has not heard a majority for this long steps down. */
const STEP_DOWN_MS = 3000;
/** A member that is silent for this long loses its seat. It keeps its runs until their leases end. */
const UNSEAT_MS = 5000;
const GATHER_MS = 2000;
const HANDOVER_MS = 1000;
const PRUNE_INTERVAL_MS = 10_000;
const CROWDED_PRUNE_INTERVAL_MS = 1000;
/** Claims in one version, which bounds the size of a message and the length of a turn. */
const MAX_BATCH = 2000;

/**
 * Writes the versions of one term. Requests wait in an inbox while a version is in flight, and the next version takes them
 * all. So at most one version is uncommitted, and a change of voters always follows a commit in this term.
 */
export class Leader {
  readonly #context: Context;
  readonly #census: Census;
  readonly #office: Office;
  readonly #grants: Grants;
  readonly #since: number;
  readonly #followers: Followers;
  /** The first claimant of each run. */
  readonly #claims = new Map<string, { readonly from: string; readonly claim: Claim }>();
  #reports: { readonly from: string; readonly report: Report }[] = [];
  readonly #applicants = new Map<string, Applicant & { readonly records: Snapshot | undefined }>();
  readonly #leavers = new Set<string>();
  #committed = -1;
  #settled = -1;
  /** The settled version that the members were last told. */
  #announced = -1;
  /** The latest version that a member may be waiting for. That any other has settled, the next heartbeat tells. */
  #awaited: number;
  /** Whether members and leases have to be checked in the next version. */
  #needsReview: boolean = true;
  #prunedAt: number;
  #pausedUntil = 0;

  constructor(context: Context, census: Census, office: Office) {
    this.#context = context;
    this.#census = census;
    this.#office = office;
    this.#grants = new Grants(context, office.document.table);
    this.#since = context.time.now;
    this.#prunedAt = context.time.now;
    this.#followers = new Followers(context, office);
    this.#awaited = office.document.position.version + 1;
    // What an earlier leader wrote counts as committed only once a version of this term is.
    this.#publish({ runs: [], pruned: [], floor: 0 });
  }

  /** Runs up to this version may start. */
  get settled(): number {
    return this.#settled;
  }

  get isConfirmed(): boolean {
    return this.#followers.isConfirmed;
  }

  get hasLostQuorum(): boolean {
    return !isQuorum(this.#members, (member) => this.#followers.silenceMs(member) <= STEP_DOWN_MS);
  }

  /** Whether nobody is left to hand over to. */
  get isLast(): boolean {
    return this.#members.length === 1 && this.#census.peers.length === 0;
  }

  /** Takes a message of this term. The leader's own requests come the same way. */
  receive(from: string, message: GroupMessage): void {
    this.#grants.renew(from);
    const isSeated =
      from === this.#context.options.id ||
      this.#followers.hear(from, message.life, message.type === 'request');
    switch (message.type) {
      case 'ack':
        if (isSeated && this.#followers.acknowledge(from, message)) this.review();
        return;
      case 'join':
        if (!isSeated) this.#apply(from, message);
        return;
      case 'request':
        for (const report of message.reports) this.#reports.push({ from, report });
        for (const claim of isSeated ? message.claims : []) {
          if (!this.#claims.has(keyOf(claim))) this.#claims.set(keyOf(claim), { from, claim });
        }
        return;
      case 'leave':
        this.#leavers.add(from);
        this.#applicants.delete(from);
        this.review();
        return;
      default:
    }
  }

  /** Something is new about the members. */
  review(): void {
    this.#needsReview = true;
  }

  tick(): void {
    this.#grants.renew(this.#context.options.id);
    this.review();
    this.#followers.heartbeat(this.#settled);
    this.beacon(this.#census.peers.map(({ id }) => id));
  }

  /** Tells processes without a seat about this group. */
  beacon(ids: readonly string[]): void {
    const { stage, parent, members } = this.#office.document.roll;
    const seated = new Set(members.map(({ id }) => id));
    const strangers = ids.filter((id) => !seated.has(id));
    this.#office.send(strangers, { type: 'beacon', stage, parent });
  }

  /** Commits and writes as far as it can. */
  advance(): void {
    while (this.#commit() && !this.#handOver()) {
      this.#release();
      if (!this.#write()) break;
    }
    const awaited = Math.min(this.#settled, this.#awaited);
    if (this.#announced >= awaited) return;
    this.#announced = this.#settled;
    this.#followers.announce(this.#settled, awaited);
  }

  get #members(): readonly Member[] {
    return this.#office.document.roll.members;
  }

  #isResponsive(member: Member): boolean {
    return this.#followers.silenceMs(member) <= LATE_MS && !this.#census.isProbablyDead(member.id);
  }

  #apply(id: string, { life, address, past }: MessageOf<'join'>): void {
    const isStale = this.#members.some((member) => member.id === id && member.life > life);
    if (isStale || this.#census.isDead(id)) return;
    const seat = { id, life, address, listed: false };
    this.#applicants.set(id, { seat, past: past?.roll, records: past });
    this.review();
  }

  /** Whether the latest version is committed. */
  #commit(): boolean {
    const { version } = this.#office.document.position;
    if (this.#settled === version) return true;
    if (isQuorum(this.#members, (voter) => this.#followers.versionOf(voter) === version)) {
      this.#committed = version;
    }
    if (this.#committed === this.#settled) return false;
    const held = this.#members
      .map((member) => this.#followers.versionOf(member))
      .sort((a, b) => b - a);
    const heldByMinimum = held[minimumOf(this.#context) - 1] ?? -1;
    this.#settled = Math.max(this.#settled, Math.min(this.#committed, heldByMinimum));
    if (this.#settled === this.#awaited) this.#followers.catchUp(this.#settled);
    return this.#committed === version;
  }

  /** A leader that leaves asks a voter to campaign, and writes nothing while it does. */
  #handOver(): boolean {
    const { time, options } = this.#context;
    if (time.now < this.#pausedUntil) return true;
    if (!this.#leavers.has(options.id)) return false;
    const successor = this.#members.find(
      (member) =>
        member.voter &&
        !this.#leavers.has(member.id) &&
        this.#isResponsive(member) &&
        this.#followers.versionOf(member) === this.#committed,
    );
    if (successor === undefined) return false;
    this.#office.send([successor.id], { type: 'handover' });
    this.#pausedUntil = time.now + HANDOVER_MS;
    return true;
  }

  #release(): void {
    for (const id of this.#leavers) {
      const isNeeded =
        this.#members.some((member) => member.id === id) ||
        this.#reports.some(({ from }) => from === id);
      if (isNeeded) continue;
      this.#leavers.delete(id);
      this.#office.send([id], { type: 'release' });
    }
  }

  /** Writes the next version. False if there is nothing to write. */
  #write(): boolean {
    if (!this.#needsReview && this.#reports.length + this.#claims.size === 0) return false;
    const { table, roll: before } = this.#office.document;
    for (const { from, report } of this.#reports.splice(0)) this.#grants.report(from, report);
    const roll = this.#needsReview ? this.#reviewed(before) : before;
    const admitted = [...this.#applicants.values()].filter(({ seat }) =>
      roll.members.some(({ id, life }) => id === seat.id && life === seat.life),
    );
    const floors = admitted.flatMap(({ records }) => (records ? this.#grants.merge(records) : []));
    floors.push(this.#prune());
    const pruned = floors.flatMap((each) => each.pruned);
    const floor = Math.max(...floors.map((each) => each.floor));
    const hasPruned = pruned.length > 0 || floor > table.floor;
    table.apply({ runs: [], pruned, floor });
    this.#decideClaims(roll);
    const runs = this.#grants.take();
    if (roll === before && runs.length === 0 && !hasPruned) return false;

    this.#publish({ runs, pruned, floor, ...(roll !== before && { roll }) });
    for (const { seat } of admitted) this.#applicants.delete(seat.id);
    return true;
  }

  /** Checks leases and members. Returns the same roll if nothing changes. */
  #reviewed(roll: Roll): Roll {
    const { time, options } = this.#context;
    this.#grants.expire(this.#census);
    const next = nextRoll(this.#context, this.#census, roll, {
      applicants: [...this.#applicants.values()],
      isResponsive: (member) => this.#isResponsive(member),
      isInSync: (member) => this.#followers.versionOf(member) >= 0,
      isUnwanted: (member) =>
        member.id !== options.id &&
        (this.#leavers.has(member.id) ||
          this.#applicants.has(member.id) ||
          this.#census.isProbablyDead(member.id) ||
          this.#followers.silenceMs(member) > UNSEAT_MS),
      isGathering: time.now - this.#since < GATHER_MS,
    });
    this.#needsReview = next !== roll && JSON.stringify(next) !== JSON.stringify(roll);
    return this.#needsReview ? next : roll;
  }

  #prune(): TableChange {
    const { now, unixMs } = this.#context.time;
    const { table } = this.#office.document;
    const intervalMs = table.isCrowded ? CROWDED_PRUNE_INTERVAL_MS : PRUNE_INTERVAL_MS;
    if (now - this.#prunedAt < intervalMs) return { runs: [], pruned: [], floor: table.floor };
    this.#prunedAt = now;
    return table.prune(unixMs);
  }

  #decideClaims(roll: Roll): void {
    if (this.#claims.size === 0) return;
    const responsive = roll.members.filter((member) => this.#isResponsive(member));
    if (roll.stage === 'forming' || responsive.length < minimumOf(this.#context)) {
      this.#claims.clear();
    }
    const decided = [];
    for (const [key, { from, claim }] of this.#claims) {
      if (decided.length === MAX_BATCH) break;
      this.#claims.delete(key);
      if (this.#leavers.has(from)) continue;
      decided.push({ from, claim, refusal: this.#grants.claim(from, claim, roll) });
    }
    for (const reason of REFUSALS) {
      const refused = decided.filter(({ refusal }) => refusal === reason);
      for (const to of new Set(refused.map(({ from }) => from))) {
        const runs = refused.filter(({ from }) => from === to).map(({ claim }) => claim);
        this.#office.send([to], { type: 'refusal', reason, runs });
      }
    }
  }

  #publish(change: Change): void {
    const { document, term, onChange } = this.#office;
    document.position = { term, version: document.position.version + 1 };
    document.roll = change.roll ?? document.roll;
    if (change.roll !== undefined || !change.runs.every(isComplete)) {
      this.#awaited = document.position.version;
    }
    onChange(change);
    this.#followers.publish(change, this.#settled);
  }
}
