import type { Member } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import type { SyncParts } from './parts.ts';
import { understandsSync } from './protocol.ts';

/** A member that restarts under its name can come back as another release, and that causes no event. */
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

  /** Those that do, in a random order that lasts until they change. Empty if this member does not. */
  get capable(): readonly Member[] {
    this.#update();
    return this.#capable;
  }

  /** One that does not, although this member does. */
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
