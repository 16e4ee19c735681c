import { BoundedMap } from '@ml/runtime/internal';
import type { Apart, Meeting } from './status.ts';

const MAX_DROPPED = 1024;

interface Peer {
  nonce: number;
  /** What this member did while it did not list the peer. The peer is told until it echoes the nonce. */
  apart: Apart;
  heard: Meeting | undefined;
}

/**
 * Finds out whether other members have served this member's keys, after a partition or an *exclusion*, in which they
 * declared this member dead. Synchronous, without I/O.
 *
 * Invariant: a peer that echoes the current nonce has answered after the two last met, and after this member's last
 * exclusion. If the peer had dropped this member meanwhile, its answer has said so.
 */
export class Divergence {
  readonly #peers = new Map<string, Peer>();
  /** The peers that have not yet said whether they went on without this member. */
  readonly #witnesses = new Set<string>();
  /** For each former peer, `#writesHeard` when it was dropped. */
  readonly #dropped = new BoundedMap<string, number>(MAX_DROPPED);
  /** Others may have served this member's keys (`excluded`), or say that they have (`apart`). */
  #state: 'current' | 'excluded' | 'apart' = 'current';
  #lastNonce = 0;
  #writes = 0;
  #hasWrittenInView: boolean = false;
  /** Grows whenever this member or a peer has taken a write. */
  #writesHeard = 0;

  /** Whether this member, or one that it has heard, has taken a write. */
  get isUsed(): boolean {
    return this.#writesHeard > 0;
  }

  /**
   * Whether other members may have newer values of this member's keys.
   *
   * @param witness a peer that has asked about a key. If that peer never dropped this member, nobody else has served
   * the key
   */
  mayBeStale(witness?: string): boolean {
    if (this.#state !== 'excluded') return this.#state === 'apart';
    return witness === undefined || !this.#witnesses.has(witness);
  }

  isAnswered(id: string): boolean {
    const peer = this.#peers.get(id);
    return peer?.heard !== undefined && peer.heard.echo === peer.nonce;
  }

  /**
   * Adds a peer.
   *
   * @param hasServed false for a new member, which meets its peers one by one and has served nothing in the meantime
   */
  meet(id: string, hasServed: boolean): void {
    const served = this.#writesHeard > (this.#dropped.get(id) ?? 0) ? 'wrote' : 'served';
    const apart = hasServed ? served : 'nothing';
    this.#peers.set(id, { nonce: ++this.#lastNonce, apart, heard: undefined });
  }

  /** Removes a peer. Returns whether this member may have missed writes that only that peer knew of. */
  drop(id: string): boolean {
    if (this.#peers.delete(id)) this.#dropped.set(id, this.#writesHeard);
    return this.#witnesses.delete(id);
  }

  /**
   * Handles a peer's status. If both members have served keys while apart, returns what the peer did, but only the
   * first time that the peer reports it.
   */
  hear(id: string, meeting: Meeting, hasServed: boolean): Apart {
    const peer = this.#peers.get(id);
    if (peer === undefined) return 'nothing';
    const last = peer.heard;
    peer.heard = meeting;
    const hasWritten = last
      ? meeting.writes !== last.writes || meeting.isUsed !== last.isUsed
      : meeting.isUsed && !this.isUsed;
    if (hasWritten) this.#writesHeard += 1;
    if (meeting.echo === peer.nonce) {
      peer.apart = 'nothing';
      this.#witnesses.delete(id);
    }
    if (meeting.nonce === last?.nonce || !hasServed || meeting.apart === 'nothing')
      return 'nothing';
    this.#state = 'apart';
    return meeting.apart;
  }

  /** Invalidates all earlier answers of the peers, because they may have declared this member dead since. */
  markExcluded(): void {
    if (this.#state === 'current') this.#state = 'excluded';
    for (const [id, peer] of this.#peers) {
      peer.nonce = ++this.#lastNonce;
      this.#witnesses.add(id);
    }
  }

  /** Called when all peers have answered, and have sent their entries of this member's keys. */
  markCurrent(): void {
    this.#state = 'current';
  }

  beginView(): void {
    this.#hasWrittenInView = false;
  }

  /** Counts a write. Returns true for the first write in the current view, of which the peers must be told. */
  recordWrite(): boolean {
    if (this.#hasWrittenInView) return false;
    this.#hasWrittenInView = true;
    this.#writes += 1;
    this.#writesHeard += 1;
    return true;
  }

  meetingWith(id: string): Meeting {
    const { nonce = 0, apart = 'nothing', heard } = this.#peers.get(id) ?? {};
    return { nonce, echo: heard?.nonce ?? 0, isUsed: this.isUsed, writes: this.#writes, apart };
  }
}
