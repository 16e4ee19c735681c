import type { Member, Memberlist } from '@ml/gossip';
import { gossipPortOf } from '@ml/gossip/internal';
import type { Random, Runtime } from '@ml/runtime';
import { onAbort, timeoutSignal } from '@ml/runtime/internal';
import { type DecodedPair, pairsByKey } from '../../codecs/full-state.ts';
import type { KeyValuePair } from '../../codecs/key-value-pair.ts';

/** After this long without an answer, the next member is asked too. */
const HEDGE_MS = 200;
const MAX_ASKED = 30;
/** A pull ends once this many full states have had a key that its caller wants (`isWanted`). Each can have megabytes. */
const MAX_STATES = 5;

/** The order in which members are asked, by their last answer. */
const RANK = { enough: 0, unasked: 1, partial: 2, nothing: 3 } as const;

/** The wanted pairs of one member's full state, by key. */
export type PulledState = ReadonlyMap<string, readonly DecodedPair[]>;

const NOTHING: PulledState = new Map();

export interface Pull {
  readonly limitMs: number;
  /** How many members are asked at most. Default 30. */
  readonly maxAsked?: number;
  /** A cheap question that comes before the pull of a member's full state. Default: every member may have it. */
  readonly mayHave?: (member: Member) => Promise<boolean>;
  readonly isWanted: (pair: KeyValuePair) => boolean;
  readonly isEnough: (states: readonly PulledState[]) => boolean;
}

export interface Pulled {
  /** The pulled states. States without a wanted pair are left out. */
  readonly states: readonly PulledState[];
  /**
   * Whether all alive members have answered. Suspects are not waited for. When the observed cluster has stopped, its
   * members stay suspect for minutes, because no other member is left to confirm the suspicions.
   */
  readonly haveAllAnswered: boolean;
}

/** Fetches the full states of other members with hedged requests. One request is usually enough. */
export class StatePuller {
  readonly #runtime: Runtime;
  readonly #random: Random;
  readonly #ranks = new Map<string, number>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#random = runtime.random.fork('pull');
  }

  /** Never rejects. */
  async pull(memberlist: Memberlist, pull: Pull): Promise<Pulled> {
    const { limitMs, maxAsked = MAX_ASKED, mayHave, isWanted, isEnough } = pull;
    const { timers, log } = this.#runtime;
    const members = this.#inOrder(memberlist);
    const waiting = members.slice(0, maxAsked);
    const states: PulledState[] = [];
    const done = Promise.withResolvers<void>();
    using limit = timeoutSignal(this.#runtime, {
      limitMs,
      what: 'a pull',
      signal: memberlist.closed,
    });
    using _expiry = onAbort(limit.signal, () => done.resolve());
    let unsettled = waiting.length;
    const awaited = new Set(members.filter(({ state }) => state === 'alive'));
    const askNext = async (): Promise<void> => {
      const member = waiting.shift();
      if (member === undefined) return;
      this.#ranks.set(member.name, RANK.nothing);
      try {
        const isWorthIt = mayHave === undefined || (await mayHave(member));
        const state = isWorthIt
          ? parse(await gossipPortOf(memberlist).pullState(member), isWanted)
          : NOTHING;
        awaited.delete(member);
        if (state.size > 0) {
          states.push(state);
          this.#ranks.set(member.name, isEnough([state]) ? RANK.enough : RANK.partial);
        }
      } catch (err) {
        log.debug({ member: member.name, err }, 'the state of a member could not be pulled');
      }
      unsettled -= 1;
      const isDone = states.length >= MAX_STATES || (states.length > 0 && isEnough(states));
      if (isDone || unsettled === 0) done.resolve();
      else void askNext();
    };
    using _hedge = timers.every(HEDGE_MS, () => void askNext());
    void askNext();
    if (members.length > 0) await done.promise;
    waiting.length = 0;
    return { states: [...states], haveAllAnswered: awaited.size === 0 };
  }

  #inOrder(memberlist: Memberlist): readonly Member[] {
    for (const name of this.#ranks.keys()) {
      if (memberlist.member(name) === undefined) this.#ranks.delete(name);
    }
    const rankOf = ({ name }: Member): number => this.#ranks.get(name) ?? RANK.unasked;
    const others = memberlist.members().filter(({ name }) => name !== memberlist.self.name);
    return this.#random.shuffle(others).sort((a, b) => rankOf(a) - rankOf(b));
  }
}

/**
 * Returns the wanted pairs of a full state.
 * @throws if the state is malformed. Using its readable part would make the keys in the rest look absent.
 */
function parse(state: Uint8Array, isWanted: Pull['isWanted']): PulledState {
  return new Map(
    [...pairsByKey(state)].filter(([, pairs]) => pairs.every(({ pair }) => isWanted(pair))),
  );
}
