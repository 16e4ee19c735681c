import { type Census, nameOf } from './census.ts';
import { type Context, TICK_MS } from './context.ts';
import { type Absentee, legacyOf, type Seat, STAGES } from './document.ts';
import type { MessageOf } from './messages.ts';
import type { Replica } from './replica.ts';
import { outnumber } from './seating.ts';

/** The conditions for a new group must hold this long, which gives an election or a beacon time to come first. */
const CONFIRM_MS = 2000;
/** How long a process that is alone waits to be found. Members retry the addresses in `join` every 10 s. */
const ALONE_MS = 15_000;
/** How long processes wait for others that could be alive behind a partition. */
const RECOVERY_MS = 30_000;
/** A process counts as present for this long after it has said that it has no leader. */
const SEEKER_MS = 1500;
const MAX_RANK = 10;

interface Seeker extends Seat {
  readonly hasDocument: boolean;
  readonly heardAt: number;
}

/**
 * Decides when a process without a leader founds a group, and when it gives up its group for another.
 *
 * Founding needs no agreement. A new group starts nothing until enough processes have joined it, and of two that form
 * together, one dissolves into the other.
 */
export class Founding {
  readonly #context: Context;
  readonly #census: Census;
  readonly #replica: Replica;
  readonly #seekers = new Map<string, Seeker>();
  #readySince: number | undefined;

  constructor(context: Context, census: Census, replica: Replica) {
    this.#context = context;
    this.#census = census;
    this.#replica = replica;
  }

  /** This process, and those within reach that have no leader either. */
  get present(): readonly Seat[] {
    const { id, address } = this.#context.options;
    return [{ id, address, life: this.#replica.life, listed: false }, ...this.#seekers.values()];
  }

  /** Everyone else who could be running jobs. */
  get absent(): readonly Absentee[] {
    return this.#census.absent(this.#known, this.present);
  }

  hear(id: string, { life, hasDocument }: MessageOf<'seek'>): void {
    const address = this.#census.peers.find((peer) => peer.id === id)?.address;
    if (address === undefined) return;
    const heardAt = this.#context.time.now;
    this.#seekers.set(id, { id, address, life, listed: false, hasDocument, heardAt });
  }

  tick(): void {
    const { time, options } = this.#context;
    for (const [id, { heardAt }] of this.#seekers) {
      if (time.now - heardAt > SEEKER_MS || this.#census.isDead(id)) this.#seekers.delete(id);
    }
    if (this.#replica.leaderId === undefined) this.#seek();
    this.#readySince = this.#isReady() ? (this.#readySince ?? time.now) : undefined;
    if (this.#readySince === undefined) return;
    // The lowest id goes first, so that usually only one group forms.
    const hasDocument = this.#replica.document !== undefined;
    const rivals = [...this.#seekers.values()].filter((each) => each.hasDocument === hasDocument);
    const rank = Math.min(rivals.filter(({ id }) => id < options.id).length, MAX_RANK);
    if (time.now - this.#readySince >= CONFIRM_MS - TICK_MS + rank * TICK_MS) this.#found();
  }

  /** Whether to join the group of a beacon. */
  prefers({ group, stage, parent }: MessageOf<'beacon'>): boolean {
    const own = this.#replica;
    if (own.group === '') return true;
    const lead = STAGES.indexOf(stage) - STAGES.indexOf(own.stage);
    if (lead > 0 || (lead === 0 && group < own.group)) return true;
    // A group in the middle of an election is not given up for a lesser one.
    const patienceMs = own.stage === 'proven' && stage !== 'proven' ? RECOVERY_MS : 2 * CONFIRM_MS;
    if (own.leaderId !== undefined) return false;
    return parent === own.group || own.leaderlessMs >= patienceMs - CONFIRM_MS;
  }

  get #known(): readonly Absentee[] {
    const { document } = this.#replica;
    const predecessors = this.#census.view.predecessors.map((process) => {
      return { ...process, life: 0, listed: true, writtenOff: false };
    });
    if (document !== undefined) return [...predecessors, ...legacyOf(document.roll)];
    // A partition during a cold start: no roll names the other side yet, but it may found a group too.
    const vanished = this.#census.vanished.map((process) => {
      return { ...process, life: 0, listed: true, writtenOff: true };
    });
    return [...vanished, ...predecessors];
  }

  /** Asks the peers for a leader. */
  #seek(): void {
    const { life, document } = this.#replica;
    const to = this.#census.peers.map(({ id }) => id);
    const message = { type: 'seek', life, hasDocument: document !== undefined } as const;
    if (to.length > 0) this.#context.emit({ type: 'send', to, message });
  }

  #isReady(): boolean {
    const census = this.#census;
    const { document, leaderId, leaderlessMs } = this.#replica;
    if (leaderId !== undefined || !census.isSurveyed || census.view.isUpgrading) return false;
    // A survivor knows better who is missing.
    if (!document && [...this.#seekers.values()].some((each) => each.hasDocument)) return false;
    const { absent, present } = this;
    // The old group could still come back, which a group that starts nothing would only prevent.
    const isProven = document?.roll.stage === 'proven';
    if (this.#context.options.needsProof && isProven && absent.length > 0) return false;
    if (!outnumber(this.#context, census, present.length, absent)) return false;
    return leaderlessMs >= this.#waitMs(absent) - CONFIRM_MS;
  }

  #waitMs(absent: readonly Absentee[]): number {
    const { options } = this.#context;
    const { voters } = options;
    const missing = this.#census.missing(absent);
    if (absent.some(({ id, writtenOff }) => id !== '' && !writtenOff)) return RECOVERY_MS;
    if (missing.length > 0) return voters === 1 ? ALONE_MS : RECOVERY_MS;
    if (this.#replica.document !== undefined || this.#seekers.size > 0 || voters === 1) return 0;
    return this.#census.listsOthers(options) && absent.length === 0 ? 0 : ALONE_MS;
  }

  #found(): void {
    const { options, emit } = this.#context;
    const { id, address, random } = options;
    const { document, group: parent } = this.#replica;
    const group = [...random.bytes(8)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
    const without = this.absent.filter(({ writtenOff }) => !writtenOff).map(nameOf);
    this.#readySince = undefined;
    this.#replica.found(group, (life) => {
      const members = [{ id, life, address, listed: false, voter: true }];
      const unproven = this.#census.absent(this.#known, members);
      const established = document?.roll.established ?? false;
      return { stage: 'forming', parent, members, unproven, established, provenFrom: 0 };
    });
    emit({ type: 'founded', without });
  }
}
