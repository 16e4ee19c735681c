import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import type { CoreContext } from './context.ts';
import { isSameAddress, memberOf } from './identity.ts';
import type { MemberEntry } from './member-table.ts';
import { isGone } from './precedence.ts';
import type { TimerRow } from './timer-table.ts';

/**
 * The time between pulls from the address that this member advertises, while another member answers there. Gossip for
 * this member then reaches the other one, so these pulls are its source of updates. They must be frequent enough that
 * the heartbeats in its copy of a hash ring do not look expired.
 */
const PULL_INTERVAL_MS = 2000;
/**
 * How many pulls must confirm a conflict. One is not enough: a forwarded port can still lead to the previous process
 * for a moment.
 */
const PULLS_TO_CONFIRM = 2;

/**
 * Detects that another member answers at the address which this one advertises, as when a configuration was copied. A member
 * listed at that address is usually an earlier process, so this one dials the address to see who answers. G-90
 */
export class AddressConflict {
  readonly #context: CoreContext;
  /** The other member that was last listed at our address. */
  #listed: string | undefined;
  #pulls = 0;
  #isContested: boolean = false;
  #holder: string | undefined;
  #timer: TimerRow | undefined;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  /** Whether the last answer at our address was another member's. */
  get isContested(): boolean {
    return this.#isContested;
  }

  /** The name of the member that keeps answering at our address. */
  get holder(): string | undefined {
    return this.#holder;
  }

  /** The other members that are listed at our address. */
  others(): readonly MemberEntry[] {
    const { members, self } = this.#context;
    return members
      .withAddress(formatAddress(self.address))
      .filter(({ identity }) => identity.name !== self.name);
  }

  /**
   * Called when another member has answered a push/pull and its state has been merged. `sender` is undefined for Go
   * members, whose answers do not name their sender.
   */
  answered(now: number, from: Address, sender: string | undefined): void {
    const { config, self, timers, emit } = this.#context;
    if (config.reachabilityCheck === false) return;
    const others = this.others();
    // Prefers an alive member. An earlier process at our address can still be listed as suspect, but a member that
    // answers there would have refuted the suspicion.
    const other =
      others.find(({ state }) => state === 'alive') ?? others.find(({ state }) => !isGone(state));
    const isFirstListed = this.#listed === undefined && other !== undefined;
    this.#listed = other?.identity.name ?? this.#listed;
    if (isSameAddress(from, self.address)) this.#contest(sender);
    else if (!isFirstListed) return;
    this.#timer ??= timers.set(now + PULL_INTERVAL_MS, () => {
      this.#timer = undefined;
      this.#pulls += 1;
      emit({ type: 'pushPull', to: [self.address], isPullOnly: true });
    });
  }

  /** Called when a push/pull was not answered by another member: it failed, or this member answered it itself. */
  unanswered(to: Address): void {
    if (!isSameAddress(to, this.#context.self.address)) return;
    // The member that holds our address may only have been too busy to answer. Forgetting its name makes `answered()`
    // treat it as newly listed after the next push/pull, which starts the check again.
    if (this.#isContested) this.#listed = undefined;
    this.#pulls = 0;
    this.#isContested = false;
    this.#holder = undefined;
  }

  #contest(sender: string | undefined): void {
    const { members, self, emit } = this.#context;
    this.#isContested = true;
    const holder = sender ?? this.#holder ?? this.#listed ?? 'another member';
    const own = members.find(self.name);
    if (this.#pulls < PULLS_TO_CONFIRM || holder === this.#holder || own === undefined) return;
    this.#holder = holder;
    emit({ type: 'event', event: { type: 'unreachable', member: memberOf(own), holder } });
  }
}
