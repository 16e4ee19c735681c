import type { Member, Memberlist } from '@ml/gossip';
import { LimitedLog, type Runtime } from '@ml/runtime';
import { formatAddress, parseAddress } from '@ml/transport';
import { NO_BYTES } from '../sync/messages.ts';
import type { SyncParts } from '../sync/parts.ts';
import { understandsSync } from '../sync/protocol.ts';
import { VALUES_KEY, valuesCodec } from '../values/codec.ts';
import { checkpointVersion, mergeCheckpoint, newerCheckpoint } from './checkpoints.ts';
import {
  type Answer,
  decodeHandoverMessage,
  encodeHandoverMessage,
  type Peer,
  type Question,
} from './handover-messages.ts';
import { type HoldRequest, Holds, type HoldsContext } from './holds.ts';
import type { TaskSender } from './sender.ts';

/** For so long after its join, a member may be missing from the lists of others. */
const NEWCOMER_MS = 10_000;
const MAX_NEWCOMERS = 1000;
const LOG_INTERVAL_MS = 60_000;

export interface TaskParts extends SyncParts {
  readonly isJoining: () => boolean;
}

interface Batch {
  readonly questions: Question[];
  readonly answers: Answer[];
}

/** Connects {@link Holds} with the store and the other members. What one turn has for a member goes in one message. */
export class HandoverExchange implements HoldsContext {
  readonly runtime: Runtime;
  readonly holds: Holds = new Holds(this);
  readonly isJoining: () => boolean;
  readonly #parts: TaskParts;
  readonly #sender: TaskSender;
  readonly #log: LimitedLog;
  /** By address, as is the next. */
  readonly #batches = new Map<string, Batch>();
  readonly #newcomers = new Map<string, { readonly peer: Peer; readonly until: number }>();
  #isNewUntil = Number.POSITIVE_INFINITY;

  constructor(runtime: Runtime, parts: TaskParts, sender: TaskSender) {
    this.runtime = runtime;
    this.isJoining = parts.isJoining;
    this.#parts = parts;
    this.#sender = sender;
    this.#log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
  }

  /** @throws {WireError} */
  receive(bytes: Uint8Array): void {
    const { from, isNew, newcomers, questions, answers } = decodeHandoverMessage(bytes);
    const isUnknown = this.#parts.memberlist()?.member(from.name) === undefined;
    if (questions.length > 0 && (isNew || isUnknown) && this.#recent().length < MAX_NEWCOMERS)
      this.#newcomers.set(from.addr, { peer: from, until: this.runtime.clock.now() + NEWCOMER_MS });
    for (const question of questions) this.holds.onQuestion(from, question);
    const present = newcomers.slice(0, MAX_NEWCOMERS).filter((peer) => !this.departureOf(peer));
    const ip = parseAddress(from.addr)?.host ?? '';
    for (const answer of answers) {
      const { checkpoint } = answer;
      if (checkpoint.length > 0 && !mergeCheckpoint(this.#parts.store, checkpoint, ip))
        this.#log.warn({ member: from.name }, "the store has refused a task's checkpoint");
      this.holds.onAnswer(from, answer, present);
    }
  }

  self(): Peer {
    return peerOf(this.#memberlist.self);
  }

  peers(): readonly Peer[] {
    return [...this.#memberlist.members().filter(understandsSync).map(peerOf), ...this.#recent()];
  }

  departureOf({ name, addr, incarnation }: Peer): 'left' | 'dead' | undefined {
    const known = this.#parts.memberlist()?.member(name);
    if (known?.state !== 'left' && known?.state !== 'dead') return undefined;
    // The list may still show the previous process of that name.
    const isSame = known.incarnation >= incarnation && formatAddress(known.address) === addr;
    return isSame ? known.state : undefined;
  }

  ask(to: Peer, ticket: number, { key, checkpointKey }: HoldRequest): void {
    // Counted from the first question, as a member may have been alone for long.
    this.#isNewUntil = Math.min(this.#isNewUntil, this.runtime.clock.now() + NEWCOMER_MS);
    const version = checkpointVersion(this.#parts.store, checkpointKey);
    this.#batchFor(to).questions.push({ ticket, key, checkpointKey, checkpointVersion: version });
  }

  answer(to: Peer, question: Question, isHeld: boolean): void {
    const { store, observer } = this.#parts;
    // An observer is no replica, and must not bring back a value that the cluster has dropped. K-65
    const isReplica = observer()?.observes(VALUES_KEY, valuesCodec.id) !== true;
    const checkpoint = (isReplica && !isHeld && newerCheckpoint(store, question)) || NO_BYTES;
    this.#batchFor(to).answers.push({ ticket: question.ticket, isHeld, checkpoint });
  }

  get #memberlist(): Memberlist {
    const memberlist = this.#parts.memberlist();
    if (memberlist === undefined) throw new TypeError('the store has not started');
    return memberlist;
  }

  /** The new members that have asked this one. */
  #recent(): readonly Peer[] {
    const now = this.runtime.clock.now();
    for (const [addr, { peer, until }] of this.#newcomers)
      if (now >= until || this.departureOf(peer)) this.#newcomers.delete(addr);
    return Array.from(this.#newcomers.values(), ({ peer }) => peer);
  }

  #batchFor({ addr }: Peer): Batch {
    // Not in a timer: the last answers of a member must be on their way before it leaves.
    if (this.#batches.size === 0) void Promise.resolve().then(() => this.#flush());
    const batch = this.#batches.get(addr) ?? { questions: [], answers: [] };
    this.#batches.set(addr, batch);
    return batch;
  }

  #flush(): void {
    const batches = [...this.#batches];
    this.#batches.clear();
    const self = this.#parts.memberlist()?.self;
    if (self === undefined) return;
    const [from, recent] = [peerOf(self), this.#recent()];
    const isNew = this.runtime.clock.now() < this.#isNewUntil;
    for (const [addr, batch] of batches) {
      const address = parseAddress(addr);
      if (address === undefined) continue;
      const newcomers = batch.answers.length > 0 ? recent.filter((one) => one.addr !== addr) : [];
      const message = { from, isNew, newcomers, ...batch };
      // The recipient may be in no member list yet. It has this member's protocol.
      for (const part of encodeHandoverMessage(message, this.#sender.maxPacketBytes))
        void this.#sender.send({ ...self, address }, part);
    }
  }
}

function peerOf({ name, address, incarnation }: Member): Peer {
  return { name, addr: formatAddress(address), incarnation };
}
