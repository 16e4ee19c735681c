import type { Address } from '@ml/transport';
import type { CoreContext } from './context.ts';
import { isSameAddress, memberOf } from './identity.ts';
import type { MemberEntry } from './member-table.ts';
import { isGone } from './precedence.ts';
import type { TimerRow } from './timer-table.ts';

/** Often enough that the heartbeats of a ring stay fresh, although no gossip arrives. */
const PULL_INTERVAL_MS = 2000;
/** A forwarded port can still lead to the previous process for a moment. */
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
      .all()
      .filter(
        ({ identity }) =>
          identity.name !== self.name && isSameAddress(identity.address, self.address),
      );
  }

  /** Another member has answered a push/pull, and its state is merged. Go members name no `sender`. */
  answered(now: number, from: Address, sender: string | undefined): void {
    const { config, self, timers, emit } = this.#context;
    if (config.reachabilityCheck === false) return;
    const others = this.others();
    // An earlier process there can be suspect, but the one that answers refutes that.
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

  /** No other member has answered a push/pull: it has failed, or has led to this member. */
  unanswered(to: Address): void {
    if (!isSameAddress(to, this.#context.self.address)) return;
    // The holder may only be busy, so look again after the next push/pull.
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
