import { encodeMessage, type Suspect } from '../wire/index.ts';
import type { CoreContext } from './context.ts';
import { nextTick } from './formulas.ts';
import { memberOf, understands } from './identity.ts';
import type { MemberEntry } from './member-table.ts';
import type { Membership } from './membership.ts';
import type { Outbox } from './outbox.ts';
import { pingFrom } from './ping.ts';
import { isGone } from './precedence.ts';
import type { Reachability } from './reachability.ts';
import type { TimerRow } from './timer-table.ts';

interface Probe {
  readonly seqNo: number;
  readonly entry: MemberEntry;
  /** What is known about the member when the probe starts. Later updates do not change the probe. */
  readonly target: Pick<MemberEntry, 'identity' | 'incarnation'>;
  readonly startedAt: number;
  readonly deadline: number;
  /** The member has answered a recent probe too late. */
  readonly wasLate: boolean;
  /** The timer that ends the wait for a direct ack. Undefined once that wait is over. */
  timeout: TimerRow | undefined;
  expectedNacks: number;
  nacks: number;
  /** Undefined until a ping on a stream has an outcome. */
  answeredOnStream: boolean | undefined;
}

/**
 * SWIM's failure detector (§3.1): pings one member after the other. A member that does not answer is pinged through other
 * members and over a stream. If nobody gets an answer, the member becomes suspect. G-10, G-11
 */
export class Prober {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #outbox: Outbox;
  readonly #reachability: Reachability;
  #firstTickAt = 0;
  #tick: TimerRow | undefined;
  /** The place in the probe order of the member that is probed next. */
  #next = 0;
  /** The member that was probed last. Used only if members probe their neighbours (`neighbourProbeIntervalMs`). */
  #last: MemberEntry | undefined;
  #probe: Probe | undefined;
  /** A tick came during a probe. The next probe starts as soon as that one ends. */
  #isLate: boolean = false;

  constructor(
    context: CoreContext,
    membership: Membership,
    outbox: Outbox,
    reachability: Reachability,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#outbox = outbox;
    this.#reachability = reachability;
  }

  start(now: number): void {
    const { config, random } = this.#context;
    const { probeIntervalMs, stagger } = config;
    if (probeIntervalMs === 0) return;
    this.#firstTickAt = now + (stagger ? 1 + random.int(probeIntervalMs) : probeIntervalMs);
  }

  /** Sets the timer for the next tick, if there is another member. If one is set already, the earlier of the two counts. */
  arm(now: number): void {
    const { config, members, timers } = this.#context;
    const { probeIntervalMs, neighbourProbeIntervalMs } = config;
    if (probeIntervalMs === 0 || members.size < 2) return;
    const intervalMs = this.#isCalm() ? neighbourProbeIntervalMs : probeIntervalMs;
    const at = nextTick(now, this.#firstTickAt, intervalMs);
    if (this.#tick !== undefined && this.#tick.deadline <= at) return;
    timers.cancel(this.#tick);
    this.#tick = timers.set(at, (tickAt) => this.#onTick(tickAt));
  }

  /** Whether members currently probe only their neighbour, which is the case if that mode is on and nobody is suspect. */
  #isCalm(): boolean {
    const { config, members } = this.#context;
    return config.neighbourProbeIntervalMs > 0 && members.count('suspect') === 0;
  }

  handleStreamPing(seqNo: number, answered: boolean): void {
    if (this.#probe?.seqNo === seqNo) this.#probe.answeredOnStream = answered;
  }

  #onTick(now: number): void {
    this.#tick = undefined;
    this.arm(now);
    if (this.#probe === undefined) this.#probeNext(now);
    else {
      this.#isLate = true;
      // A probe is still running. Reachability is checked now instead of only at the probe's end, because a bad health
      // score stretches a probe over up to `awarenessMaxMultiplier` ticks (eight by default).
      this.#checkOwnReachability(now, this.#probe);
    }
  }

  #checkOwnReachability(now: number, { wasLate, target }: Probe): void {
    // A target that is known to be busy explains the missing ack, so this member has no reason to doubt that it can be
    // reached. The check would also pull a full state, which could only lengthen the busy member's accept queue.
    const isBusy = wasLate || this.#context.liveness(target.identity) !== undefined;
    if (!isBusy) this.#reachability.unanswered(now);
  }

  #probeNext(now: number): void {
    const { config } = this.#context;
    const { ownEntry } = this.#membership;
    const inCircle = config.neighbourProbeIntervalMs > 0 && ownEntry !== undefined;
    const entry = inCircle ? this.#nextInCircle(now, ownEntry) : this.#nextInOrder(now, ownEntry);
    if (entry !== undefined) this.#start(now, entry);
  }

  /**
   * The next member that is not gone. At the end of the probe order, forgets the members that have long been gone, and
   * starts again with the first.
   */
  #nextInOrder(now: number, ownEntry: MemberEntry | undefined): MemberEntry | undefined {
    const { members, config } = this.#context;
    for (let checked = 0; checked < members.size; checked++) {
      if (this.#next >= members.size) {
        members.forgetGone(now, config.gossipToTheDeadMs, ownEntry);
        this.#next = 0;
        continue;
      }
      const entry = members.at(this.#next);
      this.#next += 1;
      if (entry !== ownEntry && !isGone(entry.state)) return entry;
    }
    return undefined;
  }

  /**
   * The member to probe next. While nobody is suspect, that is always our neighbour in the cyclic order. Otherwise all
   * members are probed in turn, starting from there.
   */
  #nextInCircle(now: number, ownEntry: MemberEntry): MemberEntry | undefined {
    const { members, config } = this.#context;
    if (members.live < members.size) members.forgetGone(now, config.gossipToTheDeadMs, ownEntry);
    const last = this.#isCalm() ? ownEntry : (this.#last ?? ownEntry);
    let entry = members.after(last);
    if (entry === ownEntry) entry = members.after(ownEntry);
    if (entry === ownEntry) return undefined;
    this.#last = entry;
    return entry;
  }

  #start(now: number, entry: MemberEntry): void {
    const { config, pings, awareness, metrics, timers } = this.#context;
    const intervalMs = awareness.scale(config.probeIntervalMs);
    if (intervalMs > config.probeIntervalMs) metrics.degradedProbes.inc();
    const deadline = now + intervalMs;
    const seqNo = pings.add(deadline, {
      onAck: (at, payload, receivedAt) => this.#onAck(at, probe, payload, receivedAt),
      onNack: () => {
        probe.nacks += 1;
      },
      onExpire: (at) => this.#onDeadline(at, probe),
    });
    const probe: Probe = {
      seqNo,
      entry,
      target: { identity: entry.identity, incarnation: entry.incarnation },
      startedAt: now,
      deadline,
      wasLate: this.#context.lateAcks.onProbe(entry),
      timeout: undefined,
      expectedNacks: 0,
      nacks: 0,
      answeredOnStream: undefined,
    };
    this.#probe = probe;
    this.#sendPing(probe);
    probe.timeout = timers.set(now + config.probeTimeoutMs, () => this.#onTimeout(probe));
  }

  /** A suspect member gets the accusation together with the ping, so that it can refute at once. Lifeguard §IV-C */
  #sendPing(probe: Probe): void {
    const { config, self } = this.#context;
    const { identity } = probe.target;
    const ping = pingFrom(self, probe.seqNo, identity.name);
    if (probe.entry.state !== 'suspect' || !config.lifeguard.buddy) {
      this.#outbox.sendWithBroadcasts(identity.address, ping);
      return;
    }
    const messages = [encodeMessage(ping), encodeMessage(this.#accusation(probe))];
    const checksum = understands(identity, 'checksum');
    this.#outbox.send(identity.address, { messages, payloads: [] }, { checksum });
  }

  #onAck(now: number, probe: Probe, payload: Uint8Array | undefined, receivedAt: number): void {
    const { awareness, delegates, ask } = this.#context;
    awareness.change(-1);
    const { ping } = delegates;
    if (probe.timeout !== undefined && ping !== undefined) {
      const roundTripMs = Math.max(0, receivedAt - probe.startedAt);
      ask('onPingComplete', undefined, () =>
        ping.onPingComplete(memberOf(probe.entry), roundTripMs, payload ?? new Uint8Array(0)),
      );
    }
    this.#end(now, probe);
  }

  /** Handles the timeout of the direct ping. */
  #onTimeout(probe: Probe): void {
    const { members, config, self } = this.#context;
    const { identity } = probe.target;
    const { ownEntry } = this.#membership;
    probe.timeout = undefined;
    const helpers = members.sample(
      config.indirectChecks,
      (entry) => entry !== ownEntry && entry !== probe.entry && entry.state === 'alive',
    );
    for (const helper of helpers) this.#askForPing(helper, probe);
    if (!this.#mayPingOnStream(probe)) return;
    this.#context.emit({
      type: 'streamPing',
      message: pingFrom(self, probe.seqNo, identity.name),
      to: identity.address,
      deadline: probe.deadline,
    });
  }

  #askForPing(helper: MemberEntry, probe: Probe): void {
    const { config, self } = this.#context;
    const { name, ip, address } = probe.target.identity;
    const nack = config.lifeguard.nacks && understands(helper.identity, 'nack');
    if (nack) probe.expectedNacks += 1;
    this.#outbox.sendWithBroadcasts(helper.identity.address, {
      ...pingFrom(self, probe.seqNo, name),
      type: 'indirectPing',
      target: ip,
      port: address.port,
      nack,
    });
  }

  #mayPingOnStream({ entry, target, wasLate }: Probe): boolean {
    const { config, delegates, ask, liveness } = this.#context;
    // A ping over a stream would only lengthen the accept queue of a busy member.
    if (wasLate || liveness(target.identity) === 'slow') return false;
    if (!config.streamPing || !understands(target.identity, 'streamPing')) return false;
    const { ping } = delegates;
    return ask('allowStreamPing', true, () => ping?.allowStreamPing?.(memberOf(entry)) ?? true);
  }

  /** Handles a probe that got no ack, direct or indirect. */
  #onDeadline(now: number, probe: Probe): void {
    const { awareness, log, liveness, verifier, hasDatagrams, lateAcks } = this.#context;
    const { identity } = probe.target;
    if (hasDatagrams && !probe.answeredOnStream) lateAcks.expect(probe.seqNo, probe.entry);
    if (verifier.isNeeded(identity.address) && liveness(identity) !== 'slow') {
      verifier.verify(now, identity, (at, isRunning) => {
        if (isRunning) awareness.change(-1);
        else if (liveness(identity) !== 'slow') {
          this.#membership.handleSuspect(at, this.#accusation(probe), 'noAnswer');
        }
        this.#end(at, probe);
      });
      return;
    }
    // While the reachability check runs, no packets arrive from any member, so the missing ack is probably our own
    // fault. The target is then blamed only if it has also failed a ping over a stream.
    const isOwnFault = this.#reachability.isChecking && probe.answeredOnStream !== false;
    this.#checkOwnReachability(now, probe);
    if (probe.answeredOnStream) {
      if (!isOwnFault) {
        log.warn(
          { member: identity.name },
          'member answers on streams but not to packets: check that packets reach it',
        );
      }
      awareness.change(-1);
    } else if (!isOwnFault && liveness(identity) !== 'slow') {
      // Each member that was asked for an indirect ping sends a nack if the target does not answer. A missing nack thus
      // suggests that this member is the one that hears nothing, and worsens its health score. Lifeguard §IV-A
      awareness.change(
        probe.expectedNacks > 0 ? Math.max(0, probe.expectedNacks - probe.nacks) : 1,
      );
      this.#membership.handleSuspect(now, this.#accusation(probe), 'noAnswer');
    }
    this.#end(now, probe);
  }

  #end(now: number, probe: Probe): void {
    const { timers, metrics } = this.#context;
    timers.cancel(probe.timeout);
    metrics.probeSeconds.observe((now - probe.startedAt) / 1000);
    this.#probe = undefined;
    if (!this.#isLate) return;
    this.#isLate = false;
    this.#probeNext(now);
  }

  #accusation({ target }: Probe): Suspect {
    const { identity, incarnation } = target;
    return { type: 'suspect', node: identity.name, from: this.#context.self.name, incarnation };
  }
}
