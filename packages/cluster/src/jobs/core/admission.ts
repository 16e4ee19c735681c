import type { Moment, OnceContext } from './context.ts';
import type { OnceMessage } from './messages.ts';
import { CLOCK_DIFFERENCE_MS, NEVER } from './voters.ts';

/** How long this member waits for answers before it asks again. */
const ASK_AGAIN_MS = 100;
/** A new voter votes only on fires that are due at least this much later, because nobody has voted on those yet. */
const SETTLE_MS: number = CLOCK_DIFFERENCE_MS;

/** A question to all members: do they count this one as a voter from now on? */
interface Request {
  readonly round: number;
  /** This member wants to vote on fires of this time and later. */
  readonly since: number;
  /** When to ask again. */
  readonly dueAt: number;
  /** Those that have said yes. */
  readonly knownBy: Set<string>;
  /** Somebody has already voted on a later fire, and did not count this member. */
  isTooEarly: boolean;
  /** The voters that an earlier request with the same `since` has found, if enough members had said yes. */
  readonly foundBefore: string | undefined;
}

/**
 * Makes this member a voter. It enters itself into the list of voters and sends that to all members. When more than half
 * of the voters have the entry, each majority includes one that counts the new voter. Then it asks a second time, to learn
 * of others that became voters at the same moment.
 */
export class Admission {
  readonly #context: OnceContext;
  /** Undefined while this member does not ask to become a voter. */
  #request: Request | undefined;
  #rounds = 0;

  constructor(context: OnceContext) {
    this.#context = context;
  }

  /** When it asks next. */
  get dueAt(): number {
    return this.#request?.dueAt ?? Number.POSITIVE_INFINITY;
  }

  /** Asks to become a voter, if that is needed and due. */
  advance(moment: Moment): void {
    const { options, presence, voters } = this.#context;
    if (voters.isWanted(presence.workers, moment.unixMs)) {
      if (this.#request === undefined || this.dueAt <= moment.now) this.#ask(moment);
    } else if (this.#request !== undefined) {
      voters.withdraw(options.self);
      this.#end();
    }
  }

  /** Takes an answer. */
  hear(moment: Moment, from: string, answer: Extract<OnceMessage, { type: 'joined' }>): void {
    const request = this.#request;
    if (request?.round !== answer.round) return;
    if (answer.known) request.knownBy.add(from);
    else request.isTooEarly = true;
    this.#conclude(moment, request);
  }

  /** Sends a request. @param found the voters that the last one has found, if enough members had said yes */
  #ask(moment: Moment, found: string | undefined = this.#request?.foundBefore): void {
    const { options, presence, voters, send } = this.#context;
    const last = this.#request;
    const isFarEnough = last !== undefined && last.since >= moment.unixMs + SETTLE_MS / 2;
    const keepsTime = isFarEnough && !last.isTooEarly;
    const since = keepsTime ? last.since : moment.unixMs + SETTLE_MS;
    const request: Request = {
      round: ++this.#rounds,
      since,
      dueAt: moment.now + ASK_AGAIN_MS,
      knownBy: new Set(),
      isTooEarly: false,
      foundBefore: keepsTime ? found : undefined,
    };
    this.#request = request;
    voters.merge([{ id: options.self, since, until: NEVER, admitted: false, missedBy: [] }]);
    // Also to those that have not said yet whether they run jobs: their greeting may be lost.
    send(presence.members, { type: 'join', round: request.round, voters: voters.list() });
    this.#conclude(moment, request);
  }

  /** Becomes a voter if enough members have said yes, twice with the same voters. */
  #conclude(moment: Moment, { since, knownBy, isTooEarly, foundBefore }: Request): void {
    const { options, voters } = this.#context;
    if (isTooEarly || !voters.isAdmitted(since, knownBy)) return;
    const ids = voters.at(since).map(({ id }) => id);
    const found = ids.sort().join();
    if (found !== foundBefore) {
      this.#ask(moment, found);
      return;
    }
    voters.admit(options.self);
    this.#end();
  }

  /** Asks no more, and tells the others what came of it. */
  #end(): void {
    const { presence, voters, send } = this.#context;
    this.#request = undefined;
    send(presence.workers, { type: 'voters', voters: voters.list() });
  }
}
