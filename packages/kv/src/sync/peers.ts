import type { Member } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import type { SyncParts } from './parts.ts';
import { understandsSync } from './protocol.ts';

/**
 * How often the peers are classified again. A member that restarts under the same name can come back as another
 * release, which causes no event.
 */
const RECHECK_MS = 2000;

/** The other members, divided by whether they understand sync packets. */
export class SyncPeers {
  readonly #runtime: Runtime;
  readonly #parts: Pick<SyncParts, 'memberlist'>;
  #capable: readonly Member[] = [];
  #incapable: Member | undefined;
  #validUntil = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime, parts: Pick<SyncParts, 'memberlist'>) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /**
   * The peers that understand sync packets, in a random order that is kept until the peers change. Empty if this member
   * does not understand sync packets itself.
   */
  get capable(): readonly Member[] {
    this.#update();
    return this.#capable;
  }

  /**
   * Some member that does not understand sync packets. Undefined if there is none, or if this member does not
   * understand them itself.
   */
  get incapable(): Member | undefined {
    this.#update();
    return this.#incapable;
  }

  /** Whether there are peers, and sync packets can reach all of them. */
  get areAllCapable(): boolean {
    return this.capable.length > 0 && this.incapable === undefined;
  }

  /** Call it when a member has come or gone. */
  invalidate(): void {
    this.#capable = [];
    this.#validUntil = Number.NEGATIVE_INFINITY;
  }

  #update(): void {
    const { clock, random } = this.#runtime;
    const memberlist = this.#parts.memberlist;
    if (memberlist === undefined || clock.now() < this.#validUntil) return;
    this.#validUntil = clock.now() + RECHECK_MS;
    const { self } = memberlist;
    if (!understandsSync(self)) return;
    const members = memberlist.members();
    const capable = members.filter((one) => one.name !== self.name && understandsSync(one));
    this.#incapable = members.find((one) => !understandsSync(one));
    if (capable.length !== this.#capable.length) this.#capable = random.shuffle(capable);
  }
}
