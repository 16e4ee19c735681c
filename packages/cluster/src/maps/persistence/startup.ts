import { sleep } from '@ml/runtime';
import type { LinkGuard } from '../replication/guard.ts';
import { LineageError } from './lineage-rules.ts';
import type { Parts } from './parts.ts';
import type { Reconciler } from './reconciler.ts';
import type { Rounds } from './rounds.ts';
import type { SaverState, States } from './savers.ts';
import { PersistError } from './store.ts';

const POLL_MS = 50;
const RETRY_MS = 1000;
/** Below the 30 s that reads wait by default. */
const DEFAULT_PEER_WAIT_MS = 25_000;

interface StartupOptions {
  readonly reconciler: Reconciler;
  readonly rounds: Rounds;
  readonly guard: LinkGuard;
  readonly peerWaitMs: number | undefined;
}

/** Takes a new member to the point where it can answer reads: from a serving peer, its database, or both. */
export class Startup {
  readonly #parts: Parts;
  readonly #options: StartupOptions;
  #waitingFor: string | undefined;
  /** When a cold start stops waiting for members with other databases. */
  #deadline: number | undefined;
  #hasGivenUp: boolean = false;

  constructor(parts: Parts, options: StartupOptions) {
    this.#parts = parts;
    this.#options = options;
  }

  get waitingFor(): string | undefined {
    return this.#waitingFor;
  }

  /**
   * Retries through outages. Returns why the table lacks rows of a database that works.
   * @throws {PersistError} for another cluster's database, when no peer serves and waiting will not help, and when the cluster is closed
   */
  async run(): Promise<PersistError | undefined> {
    const { context, replicator, savers, writer } = this.#parts;
    const { reconciler, rounds } = this.#options;
    const { runtime, signal } = context;
    for (;;) {
      await replicator.loading();
      const states = await savers.states();
      const hasCopy = await this.#copyFromPeer(states);
      // A quarantined member gets only empty answers from its peers, so it could mistake any database for the
      // cluster's.
      if (this.#options.guard.isQuarantined) return;
      // A deploy has to work during an outage. The rounds reconcile later.
      if (hasCopy && (reconciler.opened === undefined || writer.failure !== undefined)) return;
      try {
        const mayTry = hasCopy || !(await this.#mayBeStale(states));
        if (mayTry && (await rounds.reconcile(hasCopy))) {
          if (!hasCopy) await this.#awaitOtherDatabases();
          return;
        }
        await sleep(runtime, POLL_MS, { signal });
      } catch (error) {
        if (error instanceof LineageError) throw error;
        const isFinal = error instanceof PersistError;
        if (hasCopy) return isFinal && error !== writer.failure?.error ? error : undefined;
        if (isFinal) throw error;
        await sleep(runtime, RETRY_MS, { signal });
      }
    }
  }

  async #copyFromPeer(states: States): Promise<boolean> {
    for (const [id, { isRestored }] of states)
      if (isRestored === true && (await this.#parts.replicator.pull(id))) return true;
    return false;
  }

  /**
   * Whether to keep waiting for members whose databases may be newer, because they were running at this database's last
   * checkpoint.
   */
  async #mayBeStale(states: States): Promise<boolean> {
    const { peers } = await this.#options.reconciler.open();
    const missing = peers - states.size;
    // A reconciled peer has already waited for the others, and now waits for this member.
    if (missing <= 0 || [...states.values()].some(({ isReconciled }) => isReconciled)) return false;
    if (this.#mayWait(`${missing} of the members that had other databases have not started yet`))
      return true;
    if (!this.#hasGivenUp) {
      this.#parts.context.runtime.log.warn(
        { missing },
        'starting without members that had other databases: later writes and deletes are missing until they join',
      );
    }
    this.#hasGivenUp = true;
    this.#waitingFor = undefined;
    return false;
  }

  /** The members that start together may have newer databases, and take turns to merge them. */
  async #awaitOtherDatabases(): Promise<void> {
    const { context, savers, replicator } = this.#parts;
    const { runtime, signal } = context;
    const isPending = ({ isReconciled, isFailing }: Partial<SaverState>): boolean =>
      isReconciled === false && isFailing === false;
    let states = await savers.states();
    while ([...states.values()].some(isPending)) {
      if (!this.#mayWait('other members are still loading their databases')) break;
      await sleep(runtime, POLL_MS, { signal });
      states = await savers.states();
    }
    this.#waitingFor = undefined;
    await Promise.all([...states.keys()].map((id) => replicator.pull(id)));
  }

  #mayWait(reason: string): boolean {
    const { peerWaitMs = DEFAULT_PEER_WAIT_MS } = this.#options;
    const now = this.#parts.context.runtime.clock.now();
    this.#deadline ??= now + peerWaitMs;
    if (now >= this.#deadline) return false;
    this.#waitingFor = `the store of maps may be out of date: ${reason}; see persist.peerWaitMs`;
    return true;
  }
}
