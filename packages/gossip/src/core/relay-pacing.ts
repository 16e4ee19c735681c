import type { CoreContext } from './context.ts';
import { retransmitLimit } from './formulas.ts';
import { keepsConnections } from './identity.ts';
import type { MemberEntry } from './member-table.ts';

/**
 * Pacing is used only if at most this share of the alive members is able to pace, which the members that support
 * persistent connections are. The others, such as dskit members, relay at full speed. With too few of those, the last
 * members would hear of a change noticeably later.
 */
const MAX_SHARE = 1 / 6;
/**
 * If more than this share of the alive members is able to pace (see {@link MAX_SHARE}), a paced round sends a new
 * broadcast to two targets instead of one. That makes up for the longer wait until its retransmissions.
 */
const MAX_SHARE_FOR_ONE = 1 / 16;

/**
 * Decides when broadcasts that this member only relays are *paced*: sent to one or two targets per round instead of
 * `gossipNodes`, with the retransmissions delayed so that they can share packets with later changes.
 *
 * This saves connections among dskit members, where each packet needs a new one. It costs little time, because a paced
 * round sends at once, whereas dskit waits for its next gossip tick: one early packet spreads a change as fast as three
 * later ones. A broadcast is still sent as many times in total, so the chance that it misses a member stays the same.
 */
export class RelayPacing {
  readonly #context: CoreContext;
  /** How many unpaced rounds the application's own broadcasts still need. No other member spreads those broadcasts yet. */
  #ownRounds = 0;
  /** The other alive members, in a random order. */
  #targets: MemberEntry[] = [];
  /** The share of the alive members that can pace. */
  #share = 1;
  #updates: number | undefined;
  /** Whether the application has ever marked a broadcast as a relay. Only such an application gets pacing. */
  #hasRelayed: boolean = false;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  onBroadcast(isRelay: boolean): void {
    this.#hasRelayed ||= isRelay;
    if (isRelay) return;
    const { config, members } = this.#context;
    const transmissions = retransmitLimit(config.retransmitFactor, members.live);
    this.#ownRounds = Math.ceil(transmissions / config.gossipNodes);
  }

  /**
   * The targets of the round that begins; undefined if the round is not paced. Targets take turns, so that no
   * retransmission goes to a member that has had the message from us.
   * @param updates a counter that changes with each membership update
   */
  beginRound(updates: number, hasUnsent: boolean): readonly MemberEntry[] | undefined {
    const { config, broadcasts, self } = this.#context;
    // No pacing with zone-aware routing: within a zone, or as its bridge, this member may be one of only a few senders.
    const mayPace = keepsConnections(self) && config.newsAtOnce && config.zoneRouting === undefined;
    if (!mayPace || this.#ownRounds-- > 0 || !this.#hasRelayed || broadcasts.size > 0)
      return undefined;
    if (this.#updates !== updates) this.#survey();
    this.#updates = updates;
    if (!(this.#share <= MAX_SHARE)) return undefined;
    const count = hasUnsent && this.#share > MAX_SHARE_FOR_ONE ? 2 : 1;
    const targets = this.#targets.splice(0, Math.min(count, config.gossipNodes));
    this.#targets.push(...targets);
    return targets;
  }

  #survey(): void {
    const { members, random, self } = this.#context;
    const alive = members.all().filter(({ state }) => state === 'alive');
    this.#share = alive.filter(({ identity }) => keepsConnections(identity)).length / alive.length;
    this.#targets = [
      ...random.shuffle(alive.filter(({ identity }) => identity.name !== self.name)),
    ];
  }
}
