// `@ml/gossip/core` of release 00260a4. Use `@ml/gossip`.

import { LimitedLog, type Logger } from '@ml/runtime';
import type { Address } from '@ml/transport';
import * as queues from '../core/broadcast-queue.ts';
import type * as context from '../core/context.ts';
import * as current from '../core/core.ts';
import type { GossipCoreOptions as CurrentOptions } from '../core/create-context.ts';
import type { MergeRefusal } from '../core/push-pull.ts';
import type { DelegateOptions as Delegates } from '../delegate.ts';
import { recordEvent } from '../driver/event-record.ts';
import type { Member, MemberEvent, MemberState } from '../events.ts';
import type { MemberPool } from '../member/member-pool.ts';
import type { Ping, PushPull } from '../wire/message.ts';
import {
  type AnyConfig,
  currentConfig,
  currentDelegate,
  type LegacyMemberEvent,
  oldEvent,
  tellConflict,
} from './index.ts';

export { Awareness } from '../core/awareness.ts';
export {
  pushPullIntervalMs,
  retransmitLimit,
  type SuspicionPlan,
  type SuspicionScale,
  suspicionPlan,
  suspicionTimeoutMs,
} from '../core/formulas.ts';
export type { Identity } from '../core/identity.ts';
export { type Claim, judge, MAX_INCARNATION, type Verdict } from '../core/precedence.ts';
export type { MergeRefusal } from '../core/push-pull.ts';
export { MemberPool } from '../member/member-pool.ts';
export type { IdentityParts } from './member-pool.ts';

const LOG_INTERVAL_MS = 10_000;

/** @deprecated Use `DEFAULT_WIRE_LIMITS.maxMetaBytes` of `@ml/gossip/wire`. */
export const MAX_META_BYTES = 512;

/** @deprecated Use `Member`. */
export type MemberView = Pick<Member, 'state' | 'incarnation'>;

/** @deprecated Use `Broadcast` of `@ml/gossip`, and compare topics in `invalidates`. */
export interface Broadcast extends queues.Broadcast {
  readonly topic?: string;
  /** Topics of the broadcasts that this one can invalidate. Default: its own. */
  readonly covers?: readonly string[];
  invalidates?(older: Broadcast): boolean;
}

/** @deprecated Use `BroadcastQueue` of `@ml/gossip`. */
export class BroadcastQueue extends queues.BroadcastQueue {
  constructor(options: { readonly retransmitMult: number; readonly members: () => number }) {
    const { retransmitMult: retransmitFactor, ...rest } = options;
    super({ ...rest, retransmitFactor });
  }

  override queue(original: Broadcast): void {
    const { bytes, name, topic = '', covers = [topic] } = original;
    const invalidates = ({
      original: older,
    }: queues.Broadcast & { original: Broadcast }): boolean =>
      covers.includes(older.topic ?? '') && original.invalidates?.(older) === true;
    const queued = { original, bytes, finished: () => original.finished?.() };
    super.queue({
      ...queued,
      ...(name !== undefined && { name }),
      ...(original.invalidates && { invalidates }),
    });
  }

  reset(): void {
    this.prune(0);
  }
}

/** @deprecated See {@link GossipCore}. */
export type Effect =
  | Extract<context.Effect, { type: 'packet' | 'streamPing' }>
  | { readonly type: 'pushPull'; readonly to: Address }
  | { readonly type: 'pingDone'; readonly id: number; readonly roundTripMs: number | undefined }
  | { readonly type: 'spread'; readonly id: number }
  | { readonly type: 'event'; readonly event: LegacyMemberEvent };

/** @deprecated See {@link GossipCore}. */
export interface GossipCoreOptions extends Omit<CurrentOptions, 'config' | 'log' | 'delegates'> {
  readonly config: AnyConfig;
  readonly log: Logger;
  readonly pool?: MemberPool;
  readonly delegates?: Delegates;
}

/** @deprecated Use `createMemberlist` with a runtime and a transport of your own. */
export class GossipCore {
  readonly #options: GossipCoreOptions;
  readonly #effects: Effect[] = [];
  readonly #limitedLog: LimitedLog;
  #core: current.GossipCore;
  #now = 0;
  #lastId = 0;

  constructor(options: GossipCoreOptions) {
    const now = (): number => this.#now;
    this.#limitedLog = new LimitedLog(
      { clock: { now, unixMs: now }, log: options.log },
      { intervalMs: LOG_INTERVAL_MS },
    );
    this.#options = options;
    this.#core = this.#newCore();
  }

  get self(): Member {
    return this.#core.self;
  }

  get healthScore(): number {
    return this.#core.healthScore;
  }

  get queuedBroadcasts(): number {
    return this.#core.queuedBroadcasts;
  }

  get gossipRounds(): number {
    return this.#core.gossipRounds;
  }

  start(now: number): void {
    this.#at(now).start(now);
  }

  localState(now: number, join: boolean): PushPull {
    return this.#at(now).localState(now, join);
  }

  handleUserMessage(now: number, payload: Uint8Array, from: Address): void {
    this.#at(now).handleUserMessage(now, payload, from);
  }

  handleStreamPing(now: number, seqNo: number, answered: boolean): void {
    this.#at(now).handleStreamPing(now, seqNo, answered);
  }

  sendUserMessage(now: number, to: Member, payload: Uint8Array): void {
    this.#at(now).sendUserMessage(to, payload);
  }

  hasten(now: number): void {
    this.#at(now).hasten(now);
  }

  notifyBroadcasts(now: number): void {
    this.#at(now).notifyBroadcasts(now);
  }

  handleTimeout(now: number): void {
    this.#at(now).handleTimeout(now);
    this.#collect();
  }

  nextTimeout(): number | undefined {
    return this.#core.nextTimeout();
  }

  member(name: string): Member | undefined {
    return this.#core.member(name);
  }

  count(state: MemberState): number {
    return this.#core.count(state);
  }

  members(options?: { readonly all?: boolean }): readonly Member[] {
    return this.#core.members(options);
  }

  handlePacket(now: number, from: Address, bytes: Uint8Array, receivedAt: number = now): void {
    this.#at(now).handlePacket(now, { from, bytes, receivedAt });
    this.#collect();
  }

  handlePushPull(
    now: number,
    remote: PushPull,
    request: { readonly join: boolean; readonly from: Address },
  ): MergeRefusal | undefined {
    const refusal = this.#at(now).handlePushPull(now, remote, request);
    this.#collect();
    return refusal;
  }

  streamPingAnswer(message: Ping): { type: 'ack'; seqNo: number; payload: undefined } | undefined {
    const ack = this.#core.answerStreamPing(message, this.#options.address);
    return ack && { ...ack, payload: undefined };
  }

  ping(now: number, name: string, address: Address): number {
    const id = ++this.#lastId;
    this.#at(now).ping(now, { name, address }, (roundTripMs) =>
      this.#collect({ type: 'pingDone', id, roundTripMs }),
    );
    return id;
  }

  update(now: number): number | undefined {
    return this.#spread(now, 'update');
  }

  leave(now: number): number | undefined {
    return this.#spread(now, 'leave');
  }

  pollEffect(): Effect | undefined {
    this.#collect();
    return this.#effects.shift();
  }

  /** Drops all members and timers. */
  close(): void {
    this.#collect();
    this.#core = this.#newCore();
  }

  #newCore(): current.GossipCore {
    const { config, delegates: { delegate, ...others } = {} } = this.#options;
    return new current.GossipCore({
      ...this.#options,
      config: currentConfig(config),
      log: this.#limitedLog,
      delegates: { ...others, ...(delegate && { delegate: currentDelegate(delegate) }) },
    });
  }

  #at(now: number): current.GossipCore {
    this.#now = now;
    return this.#core;
  }

  /** The id of the `spread` effect to wait for; undefined if there is nobody to tell. */
  #spread(now: number, what: 'update' | 'leave'): number | undefined {
    const id = ++this.#lastId;
    const call: { returned: boolean; done: boolean } = { returned: false, done: false };
    this.#at(now)[what](now, () => {
      call.done = true;
      if (call.returned) this.#collect({ type: 'spread', id });
    });
    call.returned = true;
    return call.done ? undefined : id;
  }

  /** Translates the effects of the core, then adds `own`. */
  #collect(...own: readonly Effect[]): void {
    for (const effect of this.#core.takeEffects()) {
      if (effect.type === 'event') this.#tell(effect.event);
      else if (effect.type === 'pushPull')
        this.#effects.push(...effect.to.map((to) => ({ ...effect, to })));
      else if (effect.type !== 'streamMessage') this.#effects.push(effect);
    }
    this.#effects.push(...own);
  }

  #tell(happened: MemberEvent): void {
    const { name, delegates, log, metrics } = this.#options;
    recordEvent(happened, { self: name, log, limitedLog: this.#limitedLog, metrics });
    const event = oldEvent(happened);
    if (event === undefined) return;
    this.#effects.push({ type: 'event', event });
    if (event.type === 'conflict') tellConflict(delegates?.conflict, event, log);
  }
}
