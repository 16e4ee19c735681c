import { BoundedMap } from '@ml/runtime';
import { replicasOf, unionOf, type View, viewOf } from './view.ts';

const MAX_DROPPED = 1024;

/** What a member tells each other one whenever it changes. Version 2 lacks the optional fields. */
export interface Status {
  readonly digest: number;
  /** The owners have all entries that the sender holds. */
  readonly isClean: boolean;
  /** So have the backups. */
  readonly isSynced?: boolean;
  /** The sender's option. The lowest counts. */
  readonly backups?: number;
  /** Changes whenever the sender needs a fresh answer: on meeting the receiver, and after a pause. */
  readonly nonce: number;
  /** The receiver's last nonce. */
  readonly echo: number;
  /** The sender, or a member that it has heard, has taken a write. */
  readonly isUsed: boolean;
  /** Grows with the first write after each change of the view. */
  readonly writes?: number;
  /** What the sender did before this meeting, without the receiver. */
  readonly apart: 'nothing' | 'served' | 'wrote';
}

interface Peer {
  nonce: number;
  apart: Status['apart'];
  heard: Status | undefined;
  /** The last status that it was sent, as JSON. */
  told: string | undefined;
}

/**
 * Decides when a member may serve a key. Synchronous, without I/O.
 *
 * After each change of the members, they *agree* on a view, then copy their entries to the new owners, and are *settled*
 * when all report to be clean. Until then an entry may be on its way, so only keys that cannot be affected are served. Last
 * they copy entries to the new backups, and are *synced*.
 */
export class Rebalance {
  readonly #self: string;
  readonly #wantedBackups: number;
  readonly #peers = new Map<string, Peer>();
  /** Members that own keys and answer requests, but exchange neither statuses nor entries. A bridge adds them. */
  readonly #passive = new Set<string>();
  /** The peers that can tell whether the others went on during this member's pause. */
  readonly #witnesses = new Set<string>();
  /** For each former peer, `#writesHeard` when it was dropped. */
  readonly #dropped = new BoundedMap<string, number>(MAX_DROPPED);
  #view: View;
  #settledView: View | undefined;
  /** All owners since this member was last settled. A key for which it outranks them has not moved. */
  #rivals: View | undefined;
  /** The same since all were last synced, and the members of that time that have stayed. */
  #synced: { rivals: View; readonly members: Set<string> } | undefined;
  #backups: number;
  #lastNonce = 0;
  #progress: 'none' | 'clean' | 'synced' = 'synced';
  #isAgreed: boolean = false;
  #isSettled: boolean = false;
  #isSynced: boolean = false;
  /** It has settled with others, or served a key. Being alone for a moment before joining does not count. */
  #isEstablished: boolean = false;
  /** Others may have served this member's keys (`paused`), or say that they have (`apart`). */
  #doubt: 'paused' | 'apart' | undefined;
  #writes = 0;
  #hasWrittenInView: boolean = false;
  /** Grows with `#writes`, and with that of each peer. */
  #writesHeard = 0;

  constructor(self: string, backups: number) {
    this.#self = self;
    this.#wantedBackups = backups;
    this.#backups = backups;
    this.#view = viewOf([self], [self]);
  }

  get view(): View {
    return this.#view;
  }

  /** The last view in which each entry was at its owner. */
  get settledView(): View | undefined {
    return this.#settledView;
  }

  /** How many backups all members can keep. */
  get backups(): number {
    return this.#backups;
  }

  /** All members have this view, so entries may move. */
  get isAgreed(): boolean {
    return this.#isAgreed;
  }

  /** How far this member has come with its own entries in the current view. */
  get progress(): 'none' | 'clean' | 'synced' {
    return this.#progress;
  }

  get isSettled(): boolean {
    return this.#isSettled;
  }

  get isSynced(): boolean {
    return this.#isSynced;
  }

  get isUsed(): boolean {
    return this.#writesHeard > 0;
  }

  get passive(): ReadonlySet<string> {
    return this.#passive;
  }

  has(id: string): boolean {
    return this.#peers.has(id) || this.#passive.has(id);
  }

  /** Whether a member's requests can be taken: what it did without this one must be known first. */
  hasHeard(id: string): boolean {
    return this.#peers.get(id)?.heard !== undefined || this.#passive.has(id);
  }

  /**
   * Whether this member, as the owner of a key, has its latest entry.
   * @param isHere whether it holds an entry
   * @param witness a peer that has asked about the key. If that never dropped this member, nobody else has served the key
   */
  isSure(key: string, isHere: () => boolean, witness?: string): boolean {
    if (this.#isSettled) {
      this.#establish();
      return true;
    }
    const isCleared =
      this.#doubt === 'paused' && witness !== undefined && this.#witnesses.has(witness);
    if (this.#doubt !== undefined && !isCleared) return false;
    // Without backups an entry exists once.
    return (this.#backups === 0 && isHere()) || this.#rivals?.owners.first(key)?.id === this.#self;
  }

  /** Whether a member has been a replica of a key since all were synced, and so has all its confirmed writes. */
  hasCopy(id: string, key: string): boolean {
    const synced = this.#backups > 0 ? this.#synced : undefined;
    return (
      synced?.members.has(id) === true && replicasOf(synced.rivals, key, this.#backups).includes(id)
    );
  }

  /** Another member has the store. */
  meet(id: string): void {
    if (this.#peers.has(id)) return;
    const served = this.#writesHeard > (this.#dropped.get(id) ?? 0) ? 'wrote' : 'served';
    // A newcomer meets the members one by one, and has done nothing without the later ones.
    const apart = this.#isEstablished ? served : 'nothing';
    this.#peers.set(id, { nonce: this.#newNonce(), apart, heard: undefined, told: undefined });
  }

  meetPassive(id: string): void {
    this.#passive.add(id);
  }

  /** A member has left or is dead. Returns whether this one may have missed writes that only that one knew of. */
  drop(id: string): boolean {
    if (this.#peers.delete(id)) this.#dropped.set(id, this.#writesHeard);
    this.#passive.delete(id);
    this.#synced?.members.delete(id);
    return this.#witnesses.delete(id);
  }

  /** Takes the status of a member. Returns what that did while this one also served, if anything. */
  hear(id: string, status: Status): Status['apart'] {
    this.meet(id);
    const peer = this.#peers.get(id);
    if (peer === undefined) return 'nothing';
    const last = peer.heard;
    peer.heard = status;
    if (
      last
        ? status.writes !== last.writes || status.isUsed !== last.isUsed
        : status.isUsed && !this.isUsed
    ) {
      this.#writesHeard += 1;
    }
    if (status.echo === peer.nonce) {
      peer.apart = 'nothing';
      this.#witnesses.delete(id);
    }
    if (status.nonce === last?.nonce || !this.#isEstablished || status.apart === 'nothing')
      return 'nothing';
    this.#doubt = 'apart';
    this.#synced = undefined;
    return status.apart;
  }

  /** This member was paused for so long that others may have declared it dead. */
  doubt(): void {
    this.#doubt ??= 'paused';
    for (const [id, peer] of this.#peers) {
      peer.nonce = this.#newNonce();
      this.#witnesses.add(id);
    }
  }

  /** This member has taken a write. Returns whether that is news for its peers. */
  use(): boolean {
    if (this.#hasWrittenInView) return false;
    this.#hasWrittenInView = true;
    this.#writes += 1;
    this.#writesHeard += 1;
    return true;
  }

  /** This member's entries have reached their owners, or their backups too, in the current view. */
  advance(progress: 'clean' | 'synced'): void {
    this.#progress = progress;
  }

  /** Makes {@link changedStatuses} repeat the status for a member. */
  repeat(id: string): void {
    const peer = this.#peers.get(id);
    if (peer !== undefined) peer.told = undefined;
  }

  /** Updates the view. Call it after the members have changed. @param isOwner false for members that are leaving */
  review(isOwner: (id: string) => boolean): void {
    const before = this.#view;
    const members = [this.#self, ...this.#peers.keys(), ...this.#passive];
    const staying = members.filter(isOwner);
    const view = viewOf(members, staying.length > 0 ? staying : members);
    if (view.digest === before.digest) return;
    this.#view = view;
    this.#hasWrittenInView = false;
    const hasNewOwner = [...view.ownerIds].some((id) => !before.ownerIds.has(id));
    if (hasNewOwner || !view.ownerIds.has(this.#self)) this.#progress = 'none';
    // The keys of a member that is gone pass to their backups.
    else if (this.#backups > 0) this.#progress = this.#isSynced ? 'clean' : 'none';
    this.#isSynced = false;
    if (this.#rivals !== undefined) this.#rivals = unionOf(this.#rivals, view);
    if (this.#synced !== undefined) this.#synced.rivals = unionOf(this.#synced.rivals, view);
  }

  /** Recomputes whether the members agree, are settled and are synced. @param knowsAll each has said whether it has the store */
  recompute(knowsAll: boolean): void {
    const peers = [...this.#peers.values()];
    const { digest } = this.#view;
    const theirs = peers.flatMap(({ heard }) => (heard ? Number(heard.backups) || 0 : []));
    const backups =
      this.#passive.size > 0 ? 0 : Math.max(0, Math.min(this.#wantedBackups, ...theirs));
    if (backups !== this.#backups) {
      this.#backups = backups;
      this.#synced = undefined;
      this.#progress = 'none';
    }
    this.#isAgreed =
      (knowsAll || this.#isEstablished) &&
      peers.every(({ heard, nonce }) => heard?.echo === nonce && heard.digest === digest);
    this.#isSettled =
      this.#isAgreed && this.#progress !== 'none' && peers.every(({ heard }) => heard?.isClean);
    this.#isSynced =
      this.#isSettled &&
      this.#progress === 'synced' &&
      peers.every(({ heard }) => heard?.isSynced !== false);
    if (!this.#isSettled) return;
    this.#doubt = undefined;
    if (this.#isEstablished || peers.length > 0) this.#establish();
    if (this.#isSynced)
      this.#synced = { rivals: this.#view, members: new Set(this.#view.ownerIds) };
  }

  /** The statuses to send: those that have changed since the last call. */
  *changedStatuses(): Generator<readonly [to: string, status: Status]> {
    const own = {
      digest: this.#view.digest,
      isClean: this.#progress !== 'none',
      isSynced: this.#progress === 'synced',
      backups: this.#wantedBackups,
      isUsed: this.isUsed,
      writes: this.#writes,
    };
    for (const [id, peer] of this.#peers) {
      const status = { nonce: peer.nonce, echo: peer.heard?.nonce ?? 0, ...own };
      const told = JSON.stringify(status);
      if (told === peer.told) continue;
      peer.told = told;
      yield [id, { apart: peer.apart, ...status }];
    }
  }

  #establish(): void {
    this.#isEstablished = true;
    this.#settledView = this.#view;
    this.#rivals = this.#view;
  }

  #newNonce(): number {
    this.#lastNonce += 1;
    return this.#lastNonce;
  }
}
