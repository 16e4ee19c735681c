import { formatAddress } from '@ml/transport/internal';
import type { CoreContext } from './context.ts';
import { isSameAddress, keepsConnections, memberOf } from './identity.ts';
import type { MemberEntry } from './member-table.ts';
import type { Membership } from './membership.ts';
import { isGone } from './precedence.ts';
import { ZoneRouter } from './zone-router.ts';

/** How many members {@link GossipTargets.widened} adds at most. */
const MAX_ADDED = 32;
/**
 * In a cluster with more live members than this, {@link GossipTargets.widened} adds only members with persistent
 * connections, because each TCP packet to any other member needs a new connection.
 */
const MAX_DIALLED = 10;

type Filter = (entry: MemberEntry) => boolean;

interface ReliableTargets {
  /** The members whose packets count towards the retransmit limit. */
  readonly counted: readonly MemberEntry[];
  /** Members that get the round's messages too. */
  readonly added?: readonly MemberEntry[];
}

/** Chooses the members that get the packets of a gossip round. */
export class GossipTargets {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #router: ZoneRouter;
  /** {@link Membership.updates} and {@link Membership.aliveUpdates} at the last round. */
  #updates = 0;
  #aliveUpdates = 0;
  /** The members that the last round's route allows. A round takes one route, since the router counts and logs each. */
  #allows: Filter = () => true;

  constructor(context: CoreContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
    this.#router = new ZoneRouter(context);
  }

  /**
   * Chooses the targets of one gossip round, mostly at random. If there is a new application broadcast, the first
   * target is this member's *neighbour*: the next member in a cyclic order on which all members agree. Every member is
   * the neighbour of one other member, so the broadcast reaches everybody at once. With random targets only, about one
   * member in twenty would have to wait for the next round. With zone-aware routing, a bridge picks a bridge of another
   * zone even before its neighbour. G-59 G-60
   *
   * With `neighbourProbeIntervalMs`, each member probes only its neighbour, so a member that missed the news of a death
   * would not notice it before its next push/pull. In that mode, membership updates therefore go to the neighbour too,
   * or to the next alive member if the neighbour is suspect.
   *
   * Alive messages go to the neighbour too. A member that missed a join or a refutation would leave a live member out
   * of the cycle.
   */
  choose(now: number, neighbours: number): readonly MemberEntry[] {
    const { config, members } = this.#context;
    const { ownEntry, updates, aliveUpdates } = this.#membership;
    const { allows, isNear, preferred } = this.#router.route();
    this.#allows = allows;
    const first = preferred !== undefined && this.#listens(now, preferred) ? [preferred] : [];
    const add = (entry: MemberEntry, limit: number): void => {
      if (entry !== ownEntry && first.length < limit && !first.includes(entry)) first.push(entry);
    };
    const hasUpdates = config.neighbourProbeIntervalMs > 0 && updates > this.#updates;
    const hasAlive = config.newsAtOnce && aliveUpdates > this.#aliveUpdates;
    this.#updates = updates;
    this.#aliveUpdates = aliveUpdates;
    if ((neighbours > 0 || hasUpdates || hasAlive) && ownEntry !== undefined) {
      const passesOn: Filter = (entry) => isNear?.(entry) !== false && entry.state === 'alive';
      const next = members.after(ownEntry, hasUpdates ? passesOn : isNear);
      const firstAfterNext = (counts: Filter): MemberEntry =>
        members.after(
          next,
          (entry) => isNear?.(entry) !== false && (entry === ownEntry || counts(entry)),
        );
      add(next, config.gossipNodes);
      // A new broadcast travels around the cycle from neighbour to neighbour. If our neighbour seems down, the
      // broadcast would stop here, so it is also sent to a spare target: the next member in the cycle that seems up.
      if (next !== ownEntry && !this.#seemsUp(next)) {
        const spare = firstAfterNext((entry) => this.#seemsUp(entry));
        add(spare, config.gossipNodes);
        // The spare target may lie beyond members that only seem down, such as suspects. They may be running, and would
        // then be left out of the cycle. So if packets to the neighbour are failing, the next member that takes packets
        // is added too.
        if (!this.#takesPackets(next)) {
          const skipped = firstAfterNext((entry) => this.#takesPackets(entry));
          add(skipped, config.gossipNodes);
        }
      }
      // A burst also goes to the neighbour's neighbour, but only if that leaves one target to be chosen at random. With
      // neighbours alone, the burst could only travel along the cycle, in a number of hops that grows linearly with the
      // cluster.
      if (neighbours > 1 && next !== ownEntry)
        add(members.after(next, isNear), config.gossipNodes - 1);
    }
    const others = members.sample(
      config.gossipNodes - first.length,
      (entry) => allows(entry) && !first.includes(entry) && this.#listens(now, entry),
    );
    const targets = [...first, ...others];
    return [...this.#connectedRelay(targets), ...targets];
  }

  /**
   * Returns the *substitutes* of a round: for each of `targets` that would not relay some of the queued messages, a
   * member that would (see `Delegate.relayGroups`). For a new broadcast, the first substitute is the next such member
   * in the cycle of {@link choose}, so each group has a cycle of its own. G-93
   */
  substitutes(
    now: number,
    targets: readonly MemberEntry[],
    isNew: boolean,
  ): readonly MemberEntry[] {
    const { delegates, members, ask } = this.#context;
    const { ownEntry } = this.#membership;
    const added: MemberEntry[] = [];
    const addFor = (relays: Filter): void => {
      if (targets.every(relays)) return;
      const isRelay: Filter = (entry) =>
        this.#listens(now, entry) &&
        this.#allows(entry) &&
        relays(entry) &&
        this.#takesPackets(entry);
      const isFree: Filter = (entry) =>
        !targets.includes(entry) && !added.includes(entry) && isRelay(entry);
      const next = isNew && ownEntry && members.after(ownEntry, isRelay);
      if (next && isFree(next)) added.push(next);
      const lacking = targets.length - [...targets, ...added].filter(relays).length;
      if (lacking > 0) added.push(...members.sample(lacking, isFree));
    };
    ask('relayGroups', undefined, () => {
      for (const group of delegates.delegate?.relayGroups ?? [])
        addFor((entry) => group(memberOf(entry)));
    });
    return added;
  }

  /**
   * Returns the targets whose packets count towards a broadcast's retransmit limit. Packets to members that have
   * vanished must not count: they would use up the limit before the remaining members got the broadcast. The result is
   * the first of these that exists:
   * 1. The targets that are alive and to which packets are not failing.
   * 2. One other such member.
   * 3. As 1 and then 2, but in any state that still gets gossip, such as suspect.
   * 4. All of `targets`.
   *
   * Failing packets do count if only the members of `#lastReachable()` are left, who all get a new broadcast in its
   * first round. Otherwise those few would get every retransmission of every member, because a member that accepts no
   * connections may still be able to send. G-83
   * @param hasUnsent whether this is the first round of some broadcast
   */
  mostReliable(now: number, targets: readonly MemberEntry[], hasUnsent: boolean): ReliableTargets {
    const { config, members } = this.#context;
    const takesPackets: Filter = (entry) => this.#takesPackets(entry);
    const isAlive: Filter = (entry) => entry.state === 'alive' && takesPackets(entry);
    if (!config.newsAtOnce || targets.every(isAlive)) return { counted: targets };
    const added = this.#lastReachable(now);
    const [last] = added;
    if (last !== undefined) {
      if (!hasUnsent) return { counted: targets };
      return { counted: [last, ...targets.filter((entry) => !added.includes(entry))], added };
    }
    for (const counts of [isAlive, takesPackets]) {
      const chosen = targets.filter(counts);
      if (chosen.length > 0) return { counted: chosen };
      const other = members.sample(
        1,
        (entry) => counts(entry) && this.#allows(entry) && this.#listens(now, entry),
      );
      if (other.length > 0) return { counted: other };
    }
    return { counted: targets };
  }

  /**
   * Returns `targets`, plus up to {@link MAX_ADDED} other live members while there are signs of a network fault: a
   * raised health score, a suspect, or failing packets. During such a fault, some member may be reachable only from
   * this one, so that no other member can relay the broadcast to it. Only the member that created a broadcast adds
   * these targets. If relaying members did so too, the extra traffic would be multiplied by their number. G-84
   */
  widened(targets: readonly MemberEntry[]): readonly MemberEntry[] {
    const { config, members, awareness, self, hasDatagrams } = this.#context;
    const isCalm =
      awareness.score === 0 &&
      members.count('suspect') === 0 &&
      targets.every((entry) => this.#takesPackets(entry));
    if (isCalm || !config.newsAtOnce) return targets;
    const isCheap: Filter = ({ identity }) =>
      hasDatagrams ||
      members.live <= MAX_DIALLED ||
      (keepsConnections(self) && keepsConnections(identity));
    return [...targets, ...this.besides(targets, MAX_ADDED, isCheap)];
  }

  /** Up to `limit` random live members that are not among `targets`, and to which packets are not failing. */
  besides(
    targets: readonly MemberEntry[],
    limit: number,
    counts: Filter = () => true,
  ): readonly MemberEntry[] {
    const isAdded: Filter = (entry) =>
      entry !== this.#membership.ownEntry &&
      !isGone(entry.state) &&
      !targets.includes(entry) &&
      counts(entry) &&
      this.#allows(entry) &&
      this.#takesPackets(entry);
    return this.#context.members.sample(limit, isAdded);
  }

  /**
   * All live members that take packets, if there are at most `gossipNodes` of them, and packets fail to more members
   * than that. Otherwise empty. Recently dead members count as failing: a member whose firewall rejects inbound
   * connections is soon declared dead, but is still running and gossiping.
   */
  #lastReachable(now: number): readonly MemberEntry[] {
    const { config, members } = this.#context;
    const reachable: MemberEntry[] = [];
    let failing = 0;
    for (const entry of members.all()) {
      if (!this.#listens(now, entry) || !this.#allows(entry)) continue;
      if (isGone(entry.state) || !this.#takesPackets(entry)) failing += 1;
      else if (reachable.push(entry) > config.gossipNodes) return [];
    }
    return failing > config.gossipNodes ? reachable : [];
  }

  #listens(now: number, entry: MemberEntry): boolean {
    if (entry === this.#membership.ownEntry || entry.state === 'left') return false;
    if (entry.state !== 'dead') return true;
    const { config, members } = this.#context;
    if (now - entry.changedAt > config.gossipToTheDeadMs) return false;
    // Skips a dead member if an alive one now has its address. After a crash loop, the process at that address would
    // otherwise get a share of all gossip for each of its predecessors. G-15
    const atAddress = members.withAddress(formatAddress(entry.identity.address));
    return !(config.newsAtOnce && atAddress.some(({ state }) => state === 'alive'));
  }

  /**
   * Whether packets to this member seem to arrive. False for a member that is listed at our own address, such as an
   * earlier process there: packets to it do not fail, but they come back to us.
   */
  #takesPackets({ identity: { address } }: MemberEntry): boolean {
    const { isFailing, self } = this.#context;
    return !isFailing(address) && !isSameAddress(address, self.address);
  }

  /**
   * Whether the member is alive and packets to it are not failing. If both sides support persistent connections, one
   * must be open too.
   */
  #seemsUp(entry: MemberEntry): boolean {
    const { self, heardAt } = this.#context;
    const { state, identity } = entry;
    const needsConnection = keepsConnections(self) && keepsConnections(identity);
    return (
      state === 'alive' &&
      this.#takesPackets(entry) &&
      (!needsConnection || heardAt(identity) !== undefined)
    );
  }

  /**
   * Returns an extra gossip target while this member's event loop lags. Opening a connection then takes several slow
   * iterations of the loop, so a broadcast over a new connection, such as a heartbeat, would arrive stale. The extra
   * target is a responsive member to which a connection is already open. Empty if `targets` includes such a member.
   * G-78
   */
  #connectedRelay(targets: readonly MemberEntry[]): readonly MemberEntry[] {
    const { verifier, self, members, heardAt, liveness } = this.#context;
    if (!verifier.isNeeded(self.address)) return [];
    const isQuick: Filter = (entry) =>
      entry.state === 'alive' &&
      this.#allows(entry) &&
      heardAt(entry.identity) !== undefined &&
      liveness(entry.identity) === undefined;
    return targets.some(isQuick) ? [] : members.sample(1, isQuick);
  }
}
