import type { JoinFailure, Member, Memberlist } from '@ml/gossip';
import { JoinSchedule, Seeds } from '@ml/gossip/internal';
import { errorMessage, sleep } from '@ml/runtime';
import type { LimitedLog } from '@ml/runtime/internal';
import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { JoinWait } from '../../client/join-wait.ts';
import { decodePairs, type SplitState } from '../../codecs/full-state.ts';
import { OutdatedMemberError } from '../../errors.ts';
import { isOutdated } from '../../sync/protocol.ts';
import type { MemberValues } from '../../values/member-values.ts';
import type { Lifecycle } from '../lifecycle.ts';
import type { AllKvOptions, KvEvent } from '../options.ts';
import type { KnownSeeds } from './known-seeds.ts';
import { type JoinObstacle, STAGES } from './stages.ts';
import { ValuesCopy } from './values-copy.ts';

/** The time limit of one attempt to join: two seconds to connect and two for the exchange, as in dskit. */
const ATTEMPT_LIMIT_MS = 4000;
/** How often a newcomer asks again for a state that it could not decode. */
const REPULL_MS = 5000;

const SURVIVOR_HINT =
  '; if all other members are gone for good, start this one without join entries, and it serves its values file';

type JoiningOptions = Pick<
  AllKvOptions,
  | 'runtime'
  | 'gossip'
  | 'join'
  | 'dns'
  | 'resolveHost'
  | 'alive'
  | 'joinWaitMs'
  | 'minJoinBackoffMs'
  | 'maxJoinBackoffMs'
  | 'maxJoinRetries'
  | 'fastJoinMinNodes'
  | 'abortIfFastJoinFails'
  | 'abortIfJoinFails'
  | 'startAfterFirstAnswer'
  | 'rejoinIntervalMs'
  | 'rejoinMissingIntervalMs'
  | 'rejoinSeeds'
  | 'mayBeUnlisted'
  | 'mayBeSeed'
  | 'refusesValues'
>;

/** What joining needs of its member. */
export interface JoiningMember {
  readonly name: string;
  readonly identity: { readonly addr: string };
  readonly lifecycle: Lifecycle;
  readonly log: LimitedLog;
  readonly stopping: AbortSignal;
  readonly speaksSync: boolean;
  readonly isAlone: boolean;
  readonly values: Pick<MemberValues, 'hasLoadedFile' | 'resets'>;
  readonly memberlist: Memberlist | undefined;
  readonly delegate: { readonly isMergingState: boolean; readonly knownSeeds: KnownSeeds };
  pullFrom(ip: string): Promise<void>;
  requireMemberlist(): Memberlist;
  onEvent(event: KvEvent): void;
  fail(error: unknown): Promise<void>;
}

/** Joins a member to its seeds. `#update()` decides when the member has the cluster's data, and the getters only read. */
export class Joining implements Disposable {
  readonly seeds: Seeds;
  readonly schedule: JoinSchedule;
  /** Undefined for a member that refuses values. */
  readonly valuesCopy: ValuesCopy | undefined;
  /** Set if this member has met a member of an incompatible old release before it joined. */
  outdated: OutdatedMemberError | undefined;
  readonly #options: JoiningOptions;
  readonly #member: JoiningMember;
  #waitEndsAt: number = Infinity;
  #waitingFor: string | undefined = 'the store has not started';
  #hasWholeState: boolean = false;
  /** Set while every state with data that this member has received was damaged. */
  #damage: string | undefined;
  #repull: Disposable | undefined;
  #nextUpdate: Disposable | undefined;
  #failure: Disposable | undefined;

  constructor(options: JoiningOptions, member: JoiningMember) {
    const { runtime, gossip, dns, resolveHost, startAfterFirstAnswer } = options;
    const { defaultPort, retransmitFactor } = gossip;
    this.#options = options;
    this.#member = member;
    if (!options.refusesValues) this.valuesCopy = new ValuesCopy(runtime, () => this.#update());
    this.seeds = new Seeds({ entries: options.join, defaultPort, runtime, dns, resolveHost });
    this.schedule = new JoinSchedule({
      runtime,
      seeds: this.seeds,
      retransmitFactor,
      minJoinBackoffMs: options.minJoinBackoffMs,
      maxJoinBackoffMs: options.maxJoinBackoffMs,
      maxJoinRetries: options.maxJoinRetries,
      fastJoinMinNodes: options.fastJoinMinNodes,
      abortIfFastJoinFails: options.abortIfFastJoinFails,
      rejoinIntervalMs: options.rejoinIntervalMs,
      rejoinMissingIntervalMs: options.rejoinMissingIntervalMs,
      rejoinSeeds: options.rejoinSeeds,
      mayBeUnlisted: options.mayBeUnlisted === true,
      mayBeSeed: options.mayBeSeed === true,
      attemptLimitMs:
        startAfterFirstAnswer && !options.abortIfFastJoinFails ? ATTEMPT_LIMIT_MS : undefined,
      // `newsAtOnce: false` asks for dskit's behaviour. A dskit member starts a cluster of its own even if a seed
      // refuses it for its secret or label, so this member then does too.
      heedsRefusals: gossip.newsAtOnce,
      signal: member.stopping,
      join: (addresses, wait) => member.requireMemberlist().join(addresses, wait),
      joinKnownSeed: member.speaksSync
        ? (...args) => member.delegate.knownSeeds.join(...args)
        : undefined,
      members: () => member.memberlist?.members() ?? [],
      unreachableAt: () =>
        member.memberlist?.isReachable === false ? member.identity.addr : undefined,
      isOwn: (address) => address === member.identity.addr,
      isEnough: () => startAfterFirstAnswer === true && !member.isAlone,
      stoppedError: () => member.lifecycle.closedError(),
      onUpdate: () => this.#update(),
      onRejoined: (addresses, reached) => member.onEvent({ type: 'rejoined', addresses, reached }),
      onGivenUp: options.abortIfJoinFails ? (error) => void member.fail(error) : undefined,
    });
  }

  /** The addresses that did not answer the last attempts to join, if this member has seeds but no peers. */
  get isolation(): readonly JoinFailure[] | undefined {
    return this.#member.isAlone && this.seeds.entries.length > 0
      ? this.schedule.failures
      : undefined;
  }

  /** As `MemberlistKv.waitingFor`. */
  get waitingFor(): string | undefined {
    return this.#waitingFor;
  }

  /**
   * Why this member is not ready, or undefined if it is. All readiness checks use this. Unlike {@link waitingFor}, it
   * also reports that no other member can reach this one.
   */
  get obstacle(): JoinObstacle | undefined {
    const { state } = this.schedule;
    if (state.type === 'unknown')
      return { stage: STAGES[state.cause], reason: state.reason + this.#survivorHint() };
    if (this.#waitingFor === undefined) return undefined;
    return { stage: this.#member.lifecycle.hasRun ? 'join' : 'start', reason: this.#waitingFor };
  }

  /** Makes calls wait while `waitingFor` returns a reason, and reject once `joinWaitMs` has passed since the start. */
  waitWhile(waitingFor: () => string | undefined): JoinWait {
    const { runtime } = this.#options;
    const { lifecycle, log } = this.#member;
    const isLate = (): boolean => runtime.clock.now() >= this.#waitEndsAt;
    return new JoinWait({ lifecycle, runtime, log, waitingFor, isLate });
  }

  onStarting(): void {
    const { runtime, joinWaitMs } = this.#options;
    this.#waitEndsAt = runtime.clock.now() + (joinWaitMs || Infinity);
  }

  /** Contacts a few seeds, and merges their state. @throws {FastJoinError} */
  async atStart(): Promise<void> {
    await this.schedule.atStart();
    while (this.#member.delegate.isMergingState) await sleep(this.#options.runtime, 0);
  }

  /**
   * Call it for each full state of a peer. A state that cannot be decoded does not count as a join, because the member
   * would read the state's values as absent.
   */
  onState(state: SplitState, from: Address): void {
    if (this.#waitingFor === undefined) return;
    this.valuesCopy?.onState(from);
    if (this.#hasWholeState) return;
    try {
      if (decodePairs(state).length === 0) return;
      [this.#hasWholeState, this.#damage] = [true, undefined];
      this.#repull?.[Symbol.dispose]();
    } catch (error) {
      this.#damage = `the state of the member at ${formatAddress(from)} cannot be decoded: ${errorMessage(error)}`;
      const pull = (): void => void this.#member.pullFrom(from.host).then(() => this.#update());
      this.#repull ??= this.#options.runtime.timers.every(REPULL_MS, pull);
    }
  }

  /**
   * Refuses a member of an incompatible old release, which keeps it out of a running cluster. If this member is itself
   * still joining, the cluster is the old one, so this member fails. A rolling deploy that skips a release thus stops
   * at its first new process.
   */
  refuseAlive(peer: Member): string | undefined {
    const member = this.#member;
    if (!member.speaksSync || peer.name === member.name || !isOutdated(peer))
      return this.#options.alive?.refuseAlive(peer);
    const err = new OutdatedMemberError(peer.name, formatAddress(peer.address));
    member.log.error({ err }, 'refusing an outdated member', peer.name);
    if (this.waitingFor !== undefined && this.outdated === undefined) {
      this.outdated = err;
      this.#update();
      // Fails in a later turn, because this method is called from within the protocol core.
      if (member.lifecycle.running)
        this.#failure = this.#options.runtime.timers.after(0, () => void member.fail(err));
    }
    return err.message;
  }

  [Symbol.dispose](): void {
    this.#failure?.[Symbol.dispose]();
    this.#repull?.[Symbol.dispose]();
    this.#nextUpdate?.[Symbol.dispose]();
    this.valuesCopy?.[Symbol.dispose]();
  }

  /**
   * Advice that is appended to the reason why a member is not ready, if it reaches none of its seeds but has a values
   * file. The member does not serve that file by itself, because another member may know of deletes that the file
   * lacks. Only an operator can decide that no other member is left.
   */
  #survivorHint(): string {
    const { isAlone, values } = this.#member;
    return isAlone && values.hasLoadedFile && this.seeds.entries.length > 0 ? SURVIVOR_HINT : '';
  }

  #update(): void {
    const { lifecycle, delegate, memberlist, isAlone, values } = this.#member;
    if (this.#waitingFor === undefined || !lifecycle.hasRun || lifecycle.closed.aborted) return;
    const isMerging = delegate.isMergingState;
    this.#waitingFor =
      this.outdated?.message ??
      this.#damage ??
      (this.schedule.waitingFor && this.schedule.waitingFor + this.#survivorHint()) ??
      (isMerging
        ? 'the state of another member is being merged'
        : memberlist && this.valuesCopy?.advance(memberlist));
    if (this.#waitingFor === undefined && isAlone) values.resets.ageByWallClock();
    // Checks again in the next turn, because a large state is merged over several turns of the event loop.
    this.#nextUpdate?.[Symbol.dispose]();
    if (isMerging) this.#nextUpdate = this.#options.runtime.timers.after(0, () => this.#update());
  }
}
