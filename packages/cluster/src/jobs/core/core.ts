import { assertNever } from '@ml/runtime';
import { Admission } from './admission.ts';
import { Ballots } from './ballots.ts';
import { Candidate } from './candidate.ts';
import type { Moment, OnceContext, OnceCoreOptions, OnceEffect } from './context.ts';
import { Fires, newsOf, type StartAgain } from './fires.ts';
import type { FireId, OnceMessage, RunNews } from './messages.ts';
import { Presence } from './presence.ts';
import { Voters } from './voters.ts';

export type OnceInput =
  /** A scheduler asks whether to run a fire here. `again` starts it later, when the member that runs it is gone. */
  | ({ readonly type: 'call'; readonly again: StartAgain | undefined } & FireId)
  /** A run on this member has ended. */
  | ({ readonly type: 'finished' } & FireId)
  | { readonly type: 'message'; readonly from: string; readonly message: OnceMessage }
  /** The living members now, this one included, sorted. */
  | { readonly type: 'members'; readonly living: readonly string[] }
  /** The process of a member has ended for certain. */
  | { readonly type: 'ended'; readonly id: string }
  /** No more runs here. */
  | { readonly type: 'drain' }
  | { readonly type: 'timeout' };

const TICK_MS = 1000;
/** How long the end of a run is repeated, in case messages are lost. */
const REPEAT_MS = 5000;
/** After this time without a sign of life, a voter loses its vote. */
const MISSED_MS = 60_000;

/**
 * Decides which member runs each fire.
 *
 * 1. The schedulers of several members ask for the same fire (`call`). Each of these members waits for its turn.
 * 2. The first one asks all voters (`ask`). When more than half of them agree, it runs the fire and tells the others
 *    (`runs`), so that they do not ask any more.
 * 3. With too few votes it gives them back (`release`), waits a little, and asks again.
 * 4. If that member is gone before the run has ended, the others do the same for the next attempt.
 *
 * The class has no clock and no network: {@link handle} gets the time and an input, and returns what to do.
 */
export class OnceCore {
  readonly #context: OnceContext;
  readonly #ballots: Ballots;
  readonly #candidate: Candidate;
  readonly #admission: Admission;
  #effects: OnceEffect[] = [];
  #tickAt = 0;

  constructor(options: OnceCoreOptions) {
    const { self, voters: atLeast } = options;
    const presence = new Presence(self);
    const emit = (effect: OnceEffect): void => {
      this.#effects.push(effect);
    };
    this.#context = {
      options,
      presence,
      voters: new Voters({ self, atLeast }),
      fires: new Fires(),
      emit,
      send: (to, message) => {
        const others = to.filter((id) => id !== self && presence.isLiving(id));
        if (others.length > 0) emit({ type: 'send', to: others, message });
      },
    };
    this.#ballots = new Ballots(this.#context);
    this.#candidate = new Candidate(this.#context, this.#ballots);
    this.#admission = new Admission(this.#context);
  }

  /** When it wants the input `timeout` next. */
  get nextTimeout(): number {
    return Math.min(this.#tickAt, this.#admission.dueAt, this.#candidate.dueAt);
  }

  /** Takes an input, and returns what is to be done now, in this order. */
  handle(moment: Moment, input: OnceInput): readonly OnceEffect[] {
    switch (input.type) {
      case 'call':
        this.#candidate.call(moment, input, input.again);
        break;
      case 'finished':
        this.#finish(moment, input);
        break;
      case 'message':
        this.#receive(moment, input.from, input.message);
        break;
      case 'members':
        this.#updateMembers(moment, input.living);
        break;
      case 'ended':
        this.#end(moment, input.id);
        break;
      case 'drain':
        this.#candidate.drain();
        break;
      case 'timeout':
        if (this.#tickAt <= moment.now) this.#tick(moment);
        this.#admission.advance(moment);
        this.#candidate.advance(moment);
        break;
      default:
        assertNever(input);
    }
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #receive(moment: Moment, from: string, message: OnceMessage): void {
    const { presence, voters, fires, send } = this.#context;
    if ('voters' in message) voters.merge(message.voters);
    // It may have missed the greeting, because it runs jobs only since now.
    if (presence.hear(from)) send([from], { type: 'voters', voters: voters.list() });
    switch (message.type) {
      case 'ask': {
        const { job, at, round } = message;
        const answer = this.#ballots.vote(moment, from, message);
        const known = fires.find(message);
        const news = known === undefined ? [] : newsOf(known);
        send([from], { type: 'vote', job, at, round, ...answer, news, voters: voters.list() });
        return;
      }
      case 'vote':
        this.#candidate.count(moment, from, message);
        this.#learn(moment, message.news);
        return;
      case 'release':
        this.#ballots.release(from, message, message.round);
        return;
      case 'runs':
        this.#learn(moment, message.runs);
        return;
      case 'join': {
        const since = voters.find(from)?.since ?? 0;
        const known = since > this.#ballots.latest;
        send([from], { type: 'joined', round: message.round, known, voters: voters.list() });
        return;
      }
      case 'joined':
        this.#admission.hear(moment, from, message);
        return;
      case 'voters':
        return;
      default:
        assertNever(message);
    }
  }

  #learn(moment: Moment, news: readonly RunNews[]): void {
    for (const run of news) this.#context.fires.learn(run, moment.now);
    this.#candidate.advance(moment);
  }

  /** A run on this member has ended. */
  #finish({ now }: Moment, id: FireId): void {
    const { options, presence, fires, send } = this.#context;
    const fire = fires.find(id);
    // Others may have taken this member for gone, and have run the fire again.
    if (fire?.runner !== options.self) return;
    const { job, at, attempt, runner } = fire;
    fires.learn({ job, at, attempt, runner, done: true }, now);
    send(presence.workers, { type: 'runs', runs: newsOf(fire) });
  }

  #updateMembers(moment: Moment, living: readonly string[]): void {
    const { presence, voters, send } = this.#context;
    const added = presence.update(living, moment.now);
    send(added, { type: 'voters', voters: voters.list() });
    this.#admission.advance(moment);
  }

  #end({ unixMs }: Moment, id: string): void {
    const { presence, voters, send } = this.#context;
    if (voters.end(id, unixMs)) send(presence.workers, { type: 'voters', voters: voters.list() });
  }

  #tick(moment: Moment): void {
    const { presence, voters, fires } = this.#context;
    this.#tickAt = moment.now + TICK_MS;
    this.#repeatRuns(moment);
    this.#candidate.takeOver(moment);
    fires.expire(moment.now);
    presence.expire(moment.now);
    voters.settle(moment.unixMs);
    this.#missVoters(moment);
  }

  /** Tells the others again what runs on this member, or has ended a moment ago. */
  #repeatRuns({ now }: Moment): void {
    const { options, presence, fires, send } = this.#context;
    const runs: RunNews[] = [];
    for (const fire of fires) {
      if (fire.runner !== options.self) continue;
      if (!fire.done) fire.changedAt = now;
      if (fire.changedAt + REPEAT_MS >= now) runs.push(...newsOf(fire));
    }
    if (runs.length > 0) send(presence.workers, { type: 'runs', runs });
  }

  /** Takes the vote from members that have been silent for long, so that new ones can have it. */
  #missVoters({ now, unixMs }: Moment): void {
    const { options, presence, voters } = this.#context;
    const present = voters.at(unixMs).map(({ id }) => id);
    const silent = present.filter((id) => presence.countMissingMs(id, now) >= MISSED_MS);
    if (silent.length === 0) return;
    if (present.length - silent.length >= voters.needed(unixMs)) {
      for (const id of silent) voters.miss(id, unixMs);
    } else if (options.atMostOnce === false && presence.workers.length > silent.length) {
      // They may go on without us, but more likely their machines are lost.
      for (const id of silent) voters.end(id, unixMs);
    }
  }
}
