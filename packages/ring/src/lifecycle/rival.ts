import type { Runtime } from '@ml/runtime';
import type { InstanceDesc } from '../model/instance.ts';
import { NotReadyError } from './errors.ts';
import type { CommonLifecyclerOptions } from './types.ts';

/** After this many heartbeat periods without a heartbeat, another process with our id counts as gone. */
const QUIET_PERIODS = 1.5;
/** This many heartbeats prove that another process runs. Fewer may be late messages from before our own restart. */
const PROOF_HEARTBEATS = 3;

/** Another process with our id. */
interface Rival {
  /** The entry as it last wrote it. */
  readonly entry: InstanceDesc;
  /** When that was seen, on the monotonic clock. */
  readonly seenAt: number;
  /** How many of its heartbeats have arrived since we registered. */
  readonly heartbeats: number;
  /** Whether this process must not write the entry while the other one does. */
  givesWay: boolean;
}

/**
 * Notices when another process writes the entry of our instance because both have the same id. It is known by its
 * address. The younger process stops writing, and is not ready until the other one is silent. An entry that a crash has
 * left behind gets no heartbeats, so it is soon taken over. R-51
 */
export class RivalWatch {
  readonly #options: Pick<CommonLifecyclerOptions, 'name' | 'identity'>;
  readonly #runtime: Pick<Runtime, 'clock' | 'log'>;
  readonly #quietMs: number;
  #isStarted: boolean = false;
  #rival: Rival | undefined;

  constructor(options: CommonLifecyclerOptions, heartbeatPeriodMs: number) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#quietMs = QUIET_PERIODS * heartbeatPeriodMs;
  }

  /** Whether this process must not write its entry now. */
  get givesWay(): boolean {
    return this.#rival?.givesWay === true;
  }

  /** Whether the entry in the ring is now the other process's. */
  get hasEntry(): boolean {
    return this.#rival?.givesWay === true && this.#rival.heartbeats > 0;
  }

  /** Begins to watch, once. @param found what the ring held before this process registered */
  start(found: InstanceDesc | undefined): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    if (found === undefined || !this.#isOther(found) || found.state === 'LEAVING') return;
    const { clock } = this.#runtime;
    if (clock.unixMs() - found.heartbeatUnixS * 1000 > 2 * this.#quietMs) return;
    this.#rival = { entry: found, seenAt: clock.now(), heartbeats: 0, givesWay: true };
  }

  /** Looks at the entry as the ring holds it now. Looking twice at the same entry changes nothing. */
  see(entry: InstanceDesc | undefined): void {
    if (!this.#isStarted) return;
    const now = this.#runtime.clock.now();
    const rival = this.#rival;
    const isNew = entry?.heartbeatUnixS !== rival?.entry.heartbeatUnixS;
    if (entry !== undefined && this.#isOther(entry) && isNew) {
      const { heartbeats, givesWay } = rival ?? { heartbeats: 0, givesWay: false };
      this.#rival = { entry, seenAt: now, heartbeats: heartbeats + 1, givesWay };
      if (this.#rival.heartbeats === PROOF_HEARTBEATS) this.#settle(this.#rival);
    } else if (rival !== undefined && now - rival.seenAt >= this.#quietMs) {
      this.#rival = undefined;
    }
  }

  /** @throws {NotReadyError} while this process gives way to another one */
  check(): void {
    if (this.#rival?.givesWay !== true) return;
    const { entry, heartbeats } = this.#rival;
    const who = `instance ${JSON.stringify(entry.id)} at ${entry.addr}`;
    if (heartbeats >= PROOF_HEARTBEATS) {
      throw new NotReadyError(
        'duplicate-id',
        `another process writes heartbeats as ${who}: stop one of the two, or give each a name of its own`,
      );
    }
    throw new NotReadyError(
      'waiting',
      `the ring holds ${who}; waiting ${this.#quietMs} ms for its heartbeats, in case it still runs`,
    );
  }

  #isOther({ addr }: InstanceDesc): boolean {
    return addr !== this.#options.identity.addr;
  }

  /** Says that there are two processes. If neither has given way so far, the one with the greater address does. */
  #settle(rival: Rival): void {
    const { name: ring, identity } = this.#options;
    const { id, addr } = rival.entry;
    rival.givesWay ||= identity.addr > addr;
    this.#runtime.log.error(
      { ring, instance: id, addr, gives_way: rival.givesWay },
      'another process writes heartbeats as this instance: give each process a name of its own',
    );
  }
}
