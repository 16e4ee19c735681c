import { assertNever } from '@ml/runtime';
import { LINGER_MS } from '../../members/linger.ts';
import { Census, nameOf, type Process, type Survey, type View } from './census.ts';
import { type Context, type CoreOptions, type Effect, TICK_MS, type Time } from './context.ts';
import { type Document, isProven, majority } from './document.ts';
import { Founding } from './founding.ts';
import type { Message, MessageOf } from './messages.ts';
import { Outbox } from './outbox.ts';
import { Replica } from './replica.ts';
import { Requests } from './requests.ts';
import { type Claim, isOpen, keyOf, type Outcome, type Run, type RunId } from './run.ts';
import { DEFAULT_VOTERS, minimumOf } from './seating.ts';

/** A call that comes later than this after it was due shows a pause of this process. */
const MAX_DELAY_MS = 100;
/** How long a process that leaves waits for its removal to commit. */
const LEAVE_MS = 5000;
/** How long `forget()` is repeated to the peers. */
const ANNOUNCE_MS = 60_000;

/** Both clocks of the runtime, in milliseconds. `now` is the monotonic one. */
export interface Moment {
  readonly now: number;
  readonly unixMs: number;
}

export type Input =
  | { readonly type: 'claim'; readonly claim: Claim }
  | { readonly type: 'withdraw'; readonly run: RunId }
  | { readonly type: 'report'; readonly run: RunId; readonly outcome: Outcome }
  | { readonly type: 'message'; readonly from: string; readonly message: Message }
  | { readonly type: 'view'; readonly view: View }
  | { readonly type: 'survey'; readonly survey: Survey }
  /** Gossip has lost a member. Only `ended` is proof. */
  | { readonly type: 'down'; readonly id: string; readonly how: 'ended' | 'refused' | 'silent' }
  | { readonly type: 'forget'; readonly name: string }
  | { readonly type: 'leave' };

/** Why runs cannot start. `absent` holds names that `forget()` accepts. */
export type Obstacle =
  | { readonly type: 'starting' | 'full' }
  | {
      readonly type: 'noQuorum' | 'tooFew' | 'unproven';
      readonly present: number;
      readonly needed: number;
      readonly absent: readonly string[];
    };

/**
 * Decides which process starts each run, without an outside store: see docs/design/jobs.md.
 *
 * It has no clock and no network. {@link step} takes inputs, and {@link flush} returns what to do about them.
 */
export class JobsCore {
  readonly #time: Time = { now: 0, unixMs: 0 };
  readonly #context: Context;
  readonly #census = new Census(this.#time);
  readonly #replica: Replica;
  readonly #founding: Founding;
  readonly #requests: Requests;
  readonly #outbox: Outbox;
  /** Records that are not known to be committed, with the version that wrote them. */
  readonly #unsettled = new Map<string, { readonly id: RunId; readonly version: number }>();
  /** When to stop repeating each forgotten name. */
  readonly #announced = new Map<string, number>();
  #effects: Effect[] = [];
  /** The monotonic clock with its pauses, by which leases end. */
  #realNow: number | undefined;
  #renewedAt = 0;
  #tickAt = 0;
  #leaveBy: number | undefined;
  #lingersUntil = 0;
  #hasLeft: boolean = false;

  constructor(options: CoreOptions) {
    const emit = (effect: Effect): void => void this.#effects.push(effect);
    this.#context = { options, time: this.#time, emit };
    this.#replica = new Replica(this.#context, this.#census, {
      onChange: ({ runs }) => this.#unsettle(runs),
      onRestore: (before) => this.#onRestore(before),
      onRenew: () => this.#renew(),
      onReply: (message) => this.#onReply(message),
    });
    this.#founding = new Founding(this.#context, this.#census, this.#replica);
    this.#requests = new Requests(options.id, emit);
    this.#outbox = new Outbox(this.#context, this.#replica, this.#requests);
  }

  /** Milliseconds from the last call until {@link flush} is due without input. */
  get idleMs(): number {
    const { campaignAt, restsUntil } = this.#replica;
    const isBusy =
      !this.#requests.isEmpty || this.#announced.size > 0 || this.#leaveBy !== undefined;
    const tickAt = isBusy ? this.#tickAt : Math.max(this.#tickAt, restsUntil);
    return Math.min(tickAt, campaignAt, this.#outbox.dueAt) - this.#time.now;
  }

  /** The processes in the document, whose addresses are worth dialling when gossip does not know them. */
  get known(): { readonly members: readonly Process[]; readonly unproven: readonly Process[] } {
    const { members = [], unproven = [] } = this.#replica.document?.roll ?? {};
    const isUndecided = ({ id }: Process): boolean => !this.#census.isDead(id);
    return { members: members.filter(isUndecided), unproven: unproven.filter(isUndecided) };
  }

  /** Whether this process follows a group that starts runs. */
  get isSettled(): boolean {
    return this.#replica.leaderId !== undefined && this.#replica.stage !== 'forming';
  }

  get isProven(): boolean {
    return this.#replica.stage === 'proven';
  }

  history(job?: string): readonly Run[] {
    return this.#replica.document?.table.list(job) ?? [];
  }

  obstacle(atMostOnce: boolean): Obstacle | undefined {
    const { document, seat } = this.#replica;
    const { voters = DEFAULT_VOTERS } = this.#context.options;
    const minimum = minimumOf(this.#context);
    if (document === undefined || seat === undefined || !this.isSettled) {
      const { present, absent } = this.#founding;
      const needed = Math.max(minimum, majority(present.length + absent.length));
      const counts = { present: present.length, needed, absent: absent.map(nameOf) };
      if (absent.length > 0) return { type: 'noQuorum', ...counts };
      return present.length < minimum ? { type: 'tooFew', ...counts } : { type: 'starting' };
    }
    const { members, unproven, stage } = document.roll;
    const counts = { present: members.length, needed: majority(voters), absent: [] };
    if (members.length < minimum) return { type: 'tooFew', ...counts };
    if (document.table.isFull) return { type: 'full' };
    if (!atMostOnce || stage === 'proven') return undefined;
    const absent = this.#census.absent(unproven, members).map(nameOf);
    if (absent.length === 0) return { type: 'tooFew', ...counts };
    return { type: 'unproven', ...counts, needed: members.length + absent.length, absent };
  }

  step(moment: Moment, input: Input): void {
    if (this.#hasLeft) return;
    this.#setTime(moment);
    switch (input.type) {
      case 'claim':
        this.#claim(input.claim);
        return;
      case 'withdraw':
        this.#requests.claims.delete(keyOf(input.run));
        return;
      case 'report':
        this.#report(input.run, input.outcome);
        return;
      case 'message':
        this.#receive(input.from, input.message);
        return;
      case 'view':
        this.#census.see(input.view);
        break;
      case 'survey':
        this.#census.survey(input.survey);
        break;
      case 'down':
        if (input.how === 'ended') this.#census.bury(input.id);
        if (input.how === 'refused') this.#census.refuse(input.id);
        this.#replica.suspect(input.id);
        break;
      case 'forget':
        this.#forget(input.name);
        break;
      case 'leave':
        this.#leaveBy ??= this.#time.now + LEAVE_MS;
        // The peers may all be leaving too.
        if (this.#census.peers.length > 0) this.#lingersUntil = this.#time.now + LINGER_MS;
        this.#requests.claims.clear();
        this.#outbox.leave();
        return;
      default:
        assertNever(input);
    }
    this.#replica.leader?.review();
  }

  /** Acts on the inputs so far and on the time. Returns the effects in the order in which to apply them. */
  flush(moment: Moment): readonly Effect[] {
    if (!this.#hasLeft) {
      this.#setTime(moment);
      if (this.#time.now >= this.#tickAt) this.#tick();
      do {
        this.#outbox.send();
        this.#replica.advance();
        this.#settle();
      } while (this.#outbox.dueAt <= this.#time.now);
      this.#leaveIfDone();
    }
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #setTime({ now, unixMs }: Moment): void {
    const gapMs = now - (this.#realNow ?? now);
    const dueMs = gapMs > TICK_MS ? Math.max(TICK_MS, this.idleMs) : TICK_MS;
    this.#time.now += Math.min(gapMs, dueMs + MAX_DELAY_MS);
    this.#time.unixMs = unixMs;
    this.#realNow = now;
  }

  #claim(claim: Claim): void {
    const key = keyOf(claim);
    const isNew = !this.#requests.claims.has(key);
    this.#requests.claims.set(key, claim);
    if (!isNew) return;
    const run = this.#replica.document?.table.get(claim);
    const isDecided = run !== undefined && run.state !== 'interrupted';
    if (!isDecided) this.#outbox.claim(claim);
    else if (!this.#unsettled.has(key)) this.#observe(run);
  }

  #report(id: RunId, outcome: Outcome): void {
    this.#outbox.report(this.#requests.report(id, outcome));
    // If the run has ended elsewhere, no later record will come to answer the report.
    const run = this.#replica.document?.table.get(id);
    if (run !== undefined && !isOpen(run) && !this.#unsettled.has(keyOf(id))) this.#observe(run);
  }

  #receive(from: string, message: Message): void {
    const replica = this.#replica;
    this.#census.hear(from);
    switch (message.type) {
      case 'seek':
        this.#founding.hear(from, message);
        replica.leader?.beacon([from]);
        return;
      case 'bye':
        this.#census.bury(from);
        replica.suspect(from);
        replica.leader?.review();
        return;
      case 'forget':
        for (const name of message.names) this.#census.forget(name);
        return;
      default:
    }
    if (message.group === replica.group) replica.receive(from, message);
    else if (message.type === 'beacon' && this.#founding.prefers(message)) {
      replica.defect(from, message);
    }
  }

  #onReply(message: MessageOf<'refusal' | 'release'>): void {
    if (message.type === 'release') {
      if (this.#leaveBy !== undefined) this.#leaveBy = this.#time.now;
      return;
    }
    for (const run of message.runs) {
      if (this.#requests.claims.has(keyOf(run))) this.#requests.refuse(run, message.reason);
    }
  }

  #onRestore(before: Document | undefined): void {
    const waiting = [...this.#unsettled.values()].map(({ id }) => id);
    this.#unsettle([...waiting, ...(before?.table.open ?? []), ...this.history()]);
  }

  #unsettle(runs: readonly RunId[]): void {
    const version = this.#replica.document?.position.version ?? 0;
    for (const id of runs) this.#unsettled.set(keyOf(id), { id, version });
  }

  /** Passes on the records that have been committed. Nothing starts, and no call is answered, on any other. */
  #settle(): void {
    const { document, settled } = this.#replica;
    if (settled < 0) return;
    for (const [key, { id, version }] of this.#unsettled) {
      if (version > settled) continue;
      this.#unsettled.delete(key);
      const run = document?.table.get(id);
      if (run !== undefined) this.#observe(run);
      else if (!this.#requests.claims.has(key)) this.#requests.refuse(id, 'pruned');
    }
  }

  #observe(run: Run): void {
    const roll = this.#replica.document?.roll;
    // A grant that an earlier group never committed can reach a new group with the records.
    const mayStart = !run.atMostOnce || (roll !== undefined && isProven(roll, run.at));
    this.#outbox.report(this.#requests.observe(run, mayStart));
  }

  #forget(name: string): void {
    const { members, unproven } = this.known;
    const named = [...members, ...unproven, ...this.#census.view.predecessors].filter(
      ({ id, address }) => id === name || address === name,
    );
    for (const each of [name, ...named.flatMap(({ id, address }) => [id, address])]) {
      if (each === '') continue;
      this.#census.forget(each);
      this.#announced.set(each, this.#time.now + ANNOUNCE_MS);
    }
  }

  #tick(): void {
    const { now } = this.#time;
    this.#tickAt = now + TICK_MS;
    this.#replica.tick();
    this.#founding.tick();
    this.#expire();
    for (const [name, until] of this.#announced) if (now > until) this.#announced.delete(name);
    const names = [...this.#announced.keys()];
    if (names.length > 0) this.#broadcast({ type: 'forget', names });
  }

  /** After a pause, the news that renews leases is as old as the pause. Only a process that is alone can trust it. */
  #renew(): void {
    if (this.#replica.document?.roll.members.length !== 1) this.#expire();
    this.#renewedAt = this.#realNow ?? 0;
  }

  #expire(): void {
    const { options, emit } = this.#context;
    if ((this.#realNow ?? 0) - this.#renewedAt <= options.leaseMs) return;
    for (const run of this.#requests.held.values()) emit({ type: 'expired', run });
  }

  #leaveIfDone(): void {
    if (this.#leaveBy === undefined) return;
    const { group, leader } = this.#replica;
    const isAlone = this.#census.peers.length === 0;
    const { now } = this.#time;
    const isNeeded = group !== '' && (!(leader?.isLast ?? isAlone) || now < this.#lingersUntil);
    if (isNeeded && now < this.#leaveBy) return;
    this.#hasLeft = true;
    this.#broadcast({ type: 'bye' });
    this.#context.emit({ type: 'left' });
  }

  #broadcast(message: Message): void {
    this.#context.emit({ type: 'send', to: this.#census.peers.map(({ id }) => id), message });
  }
}
