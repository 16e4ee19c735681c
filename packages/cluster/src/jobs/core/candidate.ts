import type { Ballots } from './ballots.ts';
import { includesJob, type Moment, type OnceContext, type Verdict } from './context.ts';
import { type Claim, type Fire, holderOf, newsOf, type StartAgain } from './fires.ts';
import type { FireId, OnceMessage, Vote } from './messages.ts';

/** The second member for a job waits this long for the first one, the third one twice as long. */
const RANK_STEP_MS = 300;
/** Members after this place do not wait any longer, because those before them may not have the job at all. */
const LAST_RANK = 5;
/** How long a candidate waits for votes. */
const ROUND_MS = 300;
/** After a round without a majority it waits this long and up to as much again, so that rivals do not meet twice. */
const PAUSE_MS = 100;
/** A scheduler gets its answer within this time. File tasks of node-cron give up after 5 s. */
const CALL_MS = 4000;
/** How long a member tries to start a run again. */
const RESTART_MS = 60_000;

/**
 * Asks for votes, so that this member can run a fire.
 *
 * A {@link Claim} begins when a scheduler asks, or when the member that ran the fire is gone. It waits for its turn,
 * and then asks all voters. That is a round. After a round without a majority it gives the votes back, and asks again
 * after a pause. It ends when this member has won, when another one runs the fire, when the voters refuse, or when its
 * time is over.
 */
export class Candidate {
  readonly #context: OnceContext;
  readonly #ballots: Ballots;
  #rounds = 0;
  #isDraining: boolean = false;

  constructor(context: OnceContext, ballots: Ballots) {
    this.#context = context;
    this.#ballots = ballots;
  }

  /** When it has to {@link advance} next. */
  get dueAt(): number {
    let dueAt = Number.POSITIVE_INFINITY;
    for (const { claim } of this.#context.fires) dueAt = Math.min(dueAt, claim?.dueAt ?? dueAt);
    return dueAt;
  }

  /** A scheduler asks whether to run a fire here. `again` starts it when another member has begun it and is gone. */
  call(moment: Moment, id: FireId, again: StartAgain | undefined): void {
    const { options, fires } = this.#context;
    const fire = fires.open(id, moment.now);
    if (this.#isDraining || this.#ballots.overlap(moment.now, fire) === 'never') {
      this.#answer(fire, { type: 'skip' });
      return;
    }
    if (fire.claim !== undefined) this.#release(fire, fire.claim);
    const mayRunAgain = !fire.done && !includesJob(options.atMostOnce, fire.job);
    fire.again = mayRunAgain ? again : undefined;
    this.#claim(moment, fire, 'call', CALL_MS);
    this.#advance(moment, fire);
  }

  /** Claims the fires that this member can start again, because the member that ran them is gone. */
  takeOver(moment: Moment): void {
    const { presence, fires } = this.#context;
    if (this.#isDraining) return;
    for (const fire of fires) {
      if (fire.again === undefined || fire.claim !== undefined) continue;
      const holder = holderOf(fire);
      if (holder === undefined || !presence.isGone(holder, moment.now)) continue;
      this.#claim(moment, fire, 'restart', RESTART_MS);
    }
  }

  /** Asks for votes where that is due, and ends the claims on fires that another member runs. */
  advance(moment: Moment): void {
    for (const fire of this.#context.fires) this.#advance(moment, fire);
  }

  /** Takes the vote of another member. */
  count(moment: Moment, from: string, answer: Extract<OnceMessage, { type: 'vote' }>): void {
    const fire = this.#context.fires.find(answer);
    const claim = fire?.claim;
    // After a pause of this process the votes are old, and may have gone to others.
    if (fire === undefined || claim?.round?.number !== answer.round || claim.dueAt < moment.now) {
      return;
    }
    claim.round.votes.set(from, answer.vote);
    if (answer.vote === 'later') claim.attempt = Math.max(claim.attempt, answer.attempt);
    this.#conclude(moment, fire, claim);
  }

  /** Starts no more runs on this member. Schedulers that wait for an answer get `skip`. */
  drain(): void {
    this.#isDraining = true;
    for (const fire of this.#context.fires) {
      if (fire.claim !== undefined) this.#drop(fire, fire.claim, { type: 'skip' });
    }
  }

  /** Its turn comes later if other members want the job more. */
  #claim({ now }: Moment, fire: Fire, type: Claim['type'], limitMs: number): void {
    const rank = Math.min(this.#context.presence.rank(fire.job), LAST_RANK);
    fire.claim = {
      type,
      endsAt: now + limitMs,
      dueAt: now + rank * RANK_STEP_MS,
      attempt: fire.attempt,
      agreed: 0,
      round: undefined,
    };
  }

  #advance(moment: Moment, fire: Fire): void {
    const { options, presence } = this.#context;
    const { claim, runner } = fire;
    if (claim === undefined) return;
    const isTaken =
      runner !== undefined &&
      (includesJob(options.atMostOnce, fire.job) || !presence.isGone(runner, moment.now));
    if (fire.done || isTaken) this.#drop(fire, claim, { type: 'skip' });
    else if (claim.endsAt <= moment.now) this.#giveUp(fire, claim);
    else if (claim.dueAt > moment.now) return;
    else if (claim.round !== undefined) this.#pause(moment, fire, claim);
    else this.#ask(moment, fire, claim);
  }

  /** Begins a round. This member has to have its own vote first, if it is a voter. */
  #ask(moment: Moment, fire: Fire, claim: Claim): void {
    const { options, voters, presence, send } = this.#context;
    const { self } = options;
    const { job, at } = fire;
    const { attempt } = claim;
    const votersAt = attempt === 0 ? at : moment.unixMs;
    const question = { job, at, attempt, votersAt, round: ++this.#rounds };
    const own = this.#ballots.vote(moment, self, question);
    if (own.vote === 'later' && own.attempt > attempt) {
      claim.attempt = own.attempt;
      this.#ask(moment, fire, claim);
      return;
    }
    if (own.vote === 'later' && voters.mayVote(self, votersAt)) {
      this.#pause(moment, fire, claim);
      return;
    }
    const asked = voters
      .at(votersAt)
      .map(({ id }) => id)
      .filter((id) => id !== self && presence.isLiving(id));
    const votes = new Map([[self, own.vote]]);
    claim.round = { number: question.round, votersAt, asked, votes };
    claim.dueAt = moment.now + ROUND_MS;
    send(asked, { type: 'ask', ...question });
    this.#conclude(moment, fire, claim);
  }

  /** Ends the round if the votes so far are enough to decide. */
  #conclude(moment: Moment, fire: Fire, claim: Claim): void {
    const { voters } = this.#context;
    const { round } = claim;
    if (round === undefined) return;
    const { votersAt, votes, asked } = round;
    const ids = voters.at(votersAt).map(({ id }) => id);
    const count = (wanted: Vote): number =>
      ids.filter((id) => votes.get(id) === wanted && voters.mayVote(id, votersAt)).length;
    const needed = voters.needed(votersAt);
    const refused = count('never');
    const isRefused = refused > 0 && ids.length - refused < needed;
    // A run that was interrupted waits for the end of another one that it must not overlap.
    const waits = claim.type === 'restart' && this.#ballots.overlap(moment.now, fire) !== undefined;
    const haveAllAnswered = votes.size > asked.length;
    claim.agreed = count('yes');
    if (claim.agreed >= needed) this.#win(moment, fire, claim);
    else if (isRefused && !waits) this.#drop(fire, claim, { type: 'skip' });
    else if (haveAllAnswered) this.#pause(moment, fire, claim);
  }

  #win({ now }: Moment, fire: Fire, { type, attempt }: Claim): void {
    const { options, fires, presence, emit, send } = this.#context;
    const { job, at, again } = fire;
    fire.claim = undefined;
    fires.learn({ job, at, attempt, runner: options.self, done: false }, now);
    if (type === 'restart' && again !== undefined) emit({ type: 'restart', job, at, again });
    else this.#answer(fire, { type: 'run', attempt });
    send(presence.workers, { type: 'runs', runs: newsOf(fire) });
  }

  /** Gives the votes of a round back, and asks again a little later. */
  #pause({ now }: Moment, fire: Fire, claim: Claim): void {
    this.#release(fire, claim);
    claim.dueAt = now + PAUSE_MS * (1 + this.#context.options.random.float());
  }

  /** The time of a claim is over. */
  #giveUp(fire: Fire, claim: Claim): void {
    const { presence, voters, emit } = this.#context;
    const { job, at } = fire;
    const { agreed: votes } = claim;
    const ids = voters.at(at).map(({ id }) => id);
    const silent = ids.filter((id) => !presence.isLiving(id));
    this.#drop(fire, claim, { type: 'noMajority', votes, needed: voters.needed(at), silent });
    if (claim.type === 'restart') {
      fire.again = undefined;
      emit({ type: 'abandoned', job, at });
    }
  }

  /** Ends a claim that has not won. */
  #drop(fire: Fire, claim: Claim, verdict: Verdict): void {
    this.#release(fire, claim);
    fire.claim = undefined;
    if (claim.type === 'call') this.#answer(fire, verdict);
  }

  /** Gives the votes of a round back, so that other members can have them. */
  #release({ job, at }: Fire, claim: Claim): void {
    const { options, send } = this.#context;
    const { round } = claim;
    if (round === undefined) return;
    claim.round = undefined;
    this.#ballots.release(options.self, { job, at }, round.number);
    send(round.asked, { type: 'release', job, at, round: round.number });
  }

  #answer({ job, at }: FireId, verdict: Verdict): void {
    this.#context.emit({ type: 'answer', job, at, verdict });
  }
}
