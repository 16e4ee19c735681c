import { encodeUtf8, fnv1a } from '@ml/wire';
import { Owners } from '../members/rendezvous.ts';

/** The members of a store and the owners of its keys, as one member sees them. */
export interface View {
  /** Equal in two members if they see the same. */
  readonly digest: number;
  /** All members with the store, including this one and those that are leaving. */
  readonly members: readonly string[];
  /** Those of them that own keys. */
  readonly ownerIds: ReadonlySet<string>;
  readonly owners: Owners<{ readonly id: string }>;
}

/** What a member tells each other one whenever it changes. */
export interface Status {
  readonly digest: number;
  /** The sender holds no entry that belongs to another member. */
  readonly isClean: boolean;
  /** Changes whenever the sender needs a fresh answer: on meeting the receiver, and after a pause. */
  readonly nonce: number;
  /** The receiver's last nonce. */
  readonly echo: number;
  /** The sender, or a member that it has settled with, has taken a write. */
  readonly isUsed: boolean;
  /** What the sender did before this meeting, without the receiver. */
  readonly apart: 'nothing' | 'served' | 'wrote';
}

interface Peer {
  nonce: number;
  apart: Status['apart'];
  heard: Status | undefined;
  /** The last status that it was sent. */
  told: Status | undefined;
}

/**
 * Decides when a member may serve a key of a store whose entries exist once, at their owner. Synchronous, without I/O.
 *
 * After each change of the members, they *agree* on a view, then move their entries to the new owners, and are *settled*
 * when all report to be clean. Until then a missing entry may be on its way, so only keys that cannot be affected are served.
 */
export class Rebalance {
  readonly #self: string;
  readonly #peers = new Map<string, Peer>();
  /** Members that own keys and answer requests, but exchange neither statuses nor entries. A bridge adds them. */
  readonly #passive = new Set<string>();
  #view: View;
  /** All owners since this member was last settled. A key for which it outranks them has not moved. */
  #rivals: View | undefined;
  #lastNonce = 0;
  #isClean: boolean = true;
  #isAgreed: boolean = false;
  #isSettled: boolean = false;
  /** It has settled with others, or served a key. Being alone for a moment before joining does not count. */
  #isEstablished: boolean = false;
  /** Others may have served this member's keys, after a pause or a partition. */
  #isInDoubt: boolean = false;
  #isUsed: boolean = false;

  constructor(self: string) {
    this.#self = self;
    this.#view = viewOf([self], [self]);
  }

  get view(): View {
    return this.#view;
  }

  /** All members have this view, so entries may move. */
  get isAgreed(): boolean {
    return this.#isAgreed;
  }

  get isClean(): boolean {
    return this.#isClean;
  }

  /** Each entry is at its owner. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  get isUsed(): boolean {
    return this.#isUsed;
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

  /** Whether no other member can hold an entry for a key that this one owns. `isHere`: this one holds it. */
  isSure(key: string, isHere: () => boolean): boolean {
    if (this.#isSettled) {
      this.#establish();
      return true;
    }
    return !this.#isInDoubt && (isHere() || this.#rivals?.owners.first(key)?.id === this.#self);
  }

  /** Another member has the store. */
  meet(id: string): void {
    if (this.#peers.has(id)) return;
    const served = this.#isEstablished ? 'served' : 'nothing';
    const apart = this.#isUsed ? 'wrote' : served;
    this.#peers.set(id, { nonce: this.#newNonce(), apart, heard: undefined, told: undefined });
  }

  meetPassive(id: string): void {
    this.#passive.add(id);
  }

  /** A member has left or is dead. */
  drop(id: string): void {
    this.#peers.delete(id);
    this.#passive.delete(id);
  }

  /** Takes the status of a member. Returns whether this one has missed writes, so that its entries can be stale. */
  hear(id: string, status: Status): boolean {
    this.meet(id);
    const peer = this.#peers.get(id);
    if (peer === undefined) return false;
    const isNewMeeting = status.nonce !== peer.heard?.nonce;
    peer.heard = status;
    if (status.echo === peer.nonce) peer.apart = 'nothing';
    if (!isNewMeeting || !this.#isEstablished || status.apart === 'nothing') return false;
    this.#isInDoubt = true;
    return status.apart === 'wrote';
  }

  /** This member was paused for so long that others may have declared it dead. */
  doubt(): void {
    this.#isInDoubt = true;
    for (const peer of this.#peers.values()) peer.nonce = this.#newNonce();
  }

  /** This member has taken a write. */
  use(): void {
    this.#isUsed = true;
  }

  /** This member has moved all entries that belong to others in the current view. */
  clean(): void {
    this.#isClean = true;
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
    const hasNewOwner = [...view.ownerIds].some((id) => !before.ownerIds.has(id));
    if (hasNewOwner || !view.ownerIds.has(this.#self)) this.#isClean = false;
    if (this.#rivals === undefined || !hasNewOwner) return;
    const rivals = [...new Set([...this.#rivals.ownerIds, ...view.ownerIds])];
    this.#rivals = viewOf(rivals, rivals);
  }

  /** Recomputes whether the members agree and are settled. Call it after each change. @param knowsAll each member has said whether it has the store */
  recompute(knowsAll: boolean): void {
    const peers = [...this.#peers.values()];
    const { digest } = this.#view;
    this.#isAgreed =
      (knowsAll || this.#isEstablished) &&
      peers.every(({ heard, nonce }) => heard?.echo === nonce && heard.digest === digest);
    this.#isSettled = this.#isAgreed && this.#isClean && peers.every(({ heard }) => heard?.isClean);
    if (!this.#isSettled) return;
    this.#isInDoubt = false;
    if (this.#isEstablished || peers.length > 0) this.#establish();
    this.#isUsed ||= peers.some(({ heard }) => heard?.isUsed);
  }

  /** The statuses to send: those that have changed since the last call. */
  *changedStatuses(): Generator<readonly [to: string, status: Status]> {
    const [digest, isClean, isUsed] = [this.#view.digest, this.#isClean, this.#isUsed];
    for (const [id, peer] of this.#peers) {
      const { nonce, apart, heard, told } = peer;
      const echo = heard?.nonce ?? 0;
      const isSame = told?.digest === digest && told.isClean === isClean && told.isUsed === isUsed;
      if (isSame && told.nonce === nonce && told.echo === echo) continue;
      peer.told = { digest, isClean, isUsed, nonce, echo, apart };
      yield [id, peer.told];
    }
  }

  #establish(): void {
    this.#isEstablished = true;
    this.#rivals = this.#view;
  }

  #newNonce(): number {
    this.#lastNonce += 1;
    return this.#lastNonce;
  }
}

function viewOf(members: readonly string[], ownerIds: readonly string[]): View {
  const sorted = (ids: readonly string[]): string[] => [...ids].sort((a, b) => (a < b ? -1 : 1));
  return {
    digest: fnv1a(encodeUtf8(JSON.stringify([sorted(members), sorted(ownerIds)]))),
    members,
    ownerIds: new Set(ownerIds),
    owners: new Owners(sorted(ownerIds).map((id) => ({ id }))),
  };
}
