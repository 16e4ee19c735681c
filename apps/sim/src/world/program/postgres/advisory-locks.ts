/** A request for an advisory lock. */
export interface LockRequest {
  readonly key: string;
  readonly isShared: boolean;
}

/**
 * The advisory locks that sessions hold. Those of a transaction need no entry, because no other session runs before it ends.
 */
export class AdvisoryLocks<Session> {
  /** A lock that was taken twice has two entries. */
  readonly #held = new Map<Session, readonly LockRequest[]>();
  readonly #awaited = new Map<Session, LockRequest>();

  /** The other sessions that hold a conflicting lock. */
  blockers(session: Session, { key, isShared }: LockRequest): readonly Session[] {
    const conflicts = (lock: LockRequest): boolean =>
      lock.key === key && !(lock.isShared && isShared);
    return [...this.#held]
      .filter(([other, locks]) => other !== session && locks.some(conflicts))
      .map(([other]) => other);
  }

  /** Whether waiting for a lock would close a cycle of sessions that wait for each other. */
  wouldDeadlock(session: Session, request: LockRequest): boolean {
    const reached = new Set(this.blockers(session, request));
    for (const other of reached) {
      const awaited = this.#awaited.get(other);
      for (const next of awaited ? this.blockers(other, awaited) : []) reached.add(next);
    }
    return reached.has(session);
  }

  heldBy(session: Session): readonly LockRequest[] {
    return this.#held.get(session) ?? [];
  }

  setHeld(session: Session, locks: readonly LockRequest[]): void {
    if (locks.length === 0) this.#held.delete(session);
    else this.#held.set(session, locks);
  }

  /** Returns whether the session held it. */
  release(session: Session, { key, isShared }: LockRequest): boolean {
    const locks = this.heldBy(session);
    const at = locks.findIndex((lock) => lock.key === key && lock.isShared === isShared);
    if (at >= 0) this.setHeld(session, locks.toSpliced(at, 1));
    return at >= 0;
  }

  startWaiting(session: Session, request: LockRequest): void {
    this.#awaited.set(session, request);
  }

  isWaiting(session: Session): boolean {
    return this.#awaited.has(session);
  }

  /** Returns whether it was waiting. */
  stopWaiting(session: Session): boolean {
    return this.#awaited.delete(session);
  }

  /** The sessions whose lock has become free, longest waiting first. */
  unblocked(): readonly Session[] {
    return [...this.#awaited]
      .filter(([session, request]) => this.blockers(session, request).length === 0)
      .map(([session]) => session);
  }
}
