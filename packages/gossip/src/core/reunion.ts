import type { CoreContext } from './context.ts';
import { keepsConnections } from './identity.ts';
import type { MemberEntry } from './member-table.ts';
import type { Membership } from './membership.ts';
import { holdsState } from './push-pull.ts';

/** The least time between two looks at the neighbour. While it is out of contact, a timer looks that often. */
const CHECK_MS = 500;
/** By this time after a broadcast, the transport knows whether its packets have failed. */
const VERDICT_MS = 2500;

/**
 * Starts a push/pull with the neighbour (see `GossipTargets.choose`) when it is back after a loss of contact. The
 * broadcasts of that time are used up. Every partition cuts the cycle of neighbours, so some member has this push/pull
 * across the cut, and gossip then spreads on each side what it has brought. Only an application with
 * `Delegate.reconcile` gets it, for which a push/pull is cheap. G-94
 */
export class Reunion {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  /** The last neighbour that was suspect, or to which packets failed. */
  #lost: MemberEntry | undefined;
  #lostAt = 0;
  #checkAt = 0;
  /** When the packets of the latest broadcast are known to have failed. An idle core has no other turn at that time. */
  #verdictAt = 0;
  #isArmed: boolean = false;

  constructor(context: CoreContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  onBroadcast(now: number): void {
    this.#verdictAt = now + VERDICT_MS;
  }

  /** Call it after each turn of the core. */
  check(now: number): void {
    const { config, delegates, members, timers } = this.#context;
    const { newsAtOnce, pushPullIntervalMs, zoneRouting } = config;
    if (!newsAtOnce || pushPullIntervalMs === 0 || zoneRouting || !delegates.delegate?.reconcile)
      return;
    if (now >= this.#checkAt) this.#look(now);
    const at = this.#lost ? this.#checkAt : Math.max(this.#verdictAt, this.#checkAt);
    if (this.#isArmed || members.size < 2 || !(this.#lost || this.#verdictAt > now)) return;
    this.#isArmed = true;
    timers.set(at, () => {
      this.#isArmed = false;
    });
  }

  #look(now: number): void {
    const { members, emit } = this.#context;
    this.#checkAt = now + CHECK_MS;
    const lost = this.#lost;
    const isBack = lost !== undefined && this.#isInContact(lost) && this.#wasHeard(lost);
    if (isBack) emit({ type: 'pushPull', to: [lost.identity.address] });
    if (isBack || lost?.state === 'left' || (lost && members.find(lost.identity.name) !== lost))
      this.#lost = undefined;
    const next = this.#neighbour();
    if (next === undefined || next === this.#lost || this.#isInContact(next)) return;
    this.#lost = next;
    this.#lostAt = now;
  }

  /** The next member in the cycle that can hold the application's state. */
  #neighbour(): MemberEntry | undefined {
    const { members } = this.#context;
    const { ownEntry } = this.#membership;
    if (ownEntry === undefined) return undefined;
    const holds = (entry: MemberEntry): boolean => holdsState(this.#context, entry);
    const first = members.after(ownEntry);
    const next = holds(first) ? first : members.after(ownEntry, holds);
    return next === ownEntry ? undefined : next;
  }

  /** Packets also stop failing when a silent connection has been closed, and none is sent. */
  #wasHeard({ identity }: MemberEntry): boolean {
    const { self, heardAt } = this.#context;
    if (!(keepsConnections(self) && keepsConnections(identity))) return true;
    return (heardAt(identity) ?? Number.NEGATIVE_INFINITY) > this.#lostAt;
  }

  #isInContact({ state, identity }: MemberEntry): boolean {
    return state === 'alive' && !this.#context.isFailing(identity.address);
  }
}
