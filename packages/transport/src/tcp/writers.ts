import type { Runtime, Timer } from '@ml/runtime';
import type { TcpTransportSettings } from './options.ts';

/**
 * A write that takes longer than this counts as stalled. It goes on, but no longer occupies one of the shared writers
 * (see {@link Writers}).
 */
const STALL_MS = 50;
/** The most stalled writes, to all peers together. Each holds a socket until its timeout. */
const MAX_STALLED = 1024;
/** The most peers that are remembered as slow while nothing is sent to them. */
const MAX_IDLE_PEERS = 4096;

/** A packet that needs a writer. */
export interface Write {
  /** Names the destination. */
  readonly peer: string;
  readonly bytes: number;
  /** Starts sending. `done` must be called once, later, whatever the outcome. */
  start(done: () => void): void;
  /** The packet got no writer. */
  drop(): void;
}

interface Peer {
  readonly name: string;
  running: number;
  /** The writes that wait for this peer, oldest first. */
  readonly waiting: Set<Waiting>;
  waitingBytes: number;
  /** Whether the latest write to this peer stalled. */
  isSlow: boolean;
}

interface Waiting {
  readonly write: Write;
  readonly peer: Peer;
  readonly since: number;
  readonly deadline: Timer;
}

interface Running {
  readonly peer: Peer;
  readonly startedAt: number;
}

/**
 * Decides when each packet is sent. A writer is a slot for one packet that is being sent. Responsive peers share
 * `maxConcurrentWrites` writers. A slow peer does not use the shared writers: it has the same number of writers to
 * itself (a bulkhead), so it delays only its own packets. T-20 T-23
 */
export class Writers {
  readonly #settings: TcpTransportSettings;
  readonly #runtime: Runtime;
  readonly #limit: number;
  readonly #stallMs: number;
  readonly #peers = new Map<string, Peer>();
  /** Writes that hold a shared writer, oldest first. */
  readonly #shared = new Set<Running>();
  readonly #queue = new Set<Waiting>();
  #running = 0;
  #queuedBytes = 0;
  #lastStallAt = Number.NEGATIVE_INFINITY;
  #stallCheck: Timer | undefined;

  constructor(settings: TcpTransportSettings, runtime: Runtime) {
    const { maxConcurrentWrites, acquireWriterTimeoutMs: waitMs } = settings;
    this.#settings = settings;
    this.#runtime = runtime;
    this.#limit = Math.max(1, maxConcurrentWrites);
    this.#stallMs = waitMs > 0 ? Math.min(STALL_MS, Math.ceil(waitMs / 2)) : STALL_MS;
  }

  get waiting(): number {
    return this.#queue.size;
  }

  /** Starts the write, queues it, or drops it. */
  add(write: Write): void {
    const { clock, timers } = this.#runtime;
    const { acquireWriterTimeoutMs } = this.#settings;
    if (this.#reclaimStalled()) this.#startWaiting();
    const peer = this.#peerOf(write.peer);
    if (this.#mayStart(peer)) {
      this.#start(write, peer);
    } else if (acquireWriterTimeoutMs > 0 && this.#makeRoom(write, peer)) {
      const deadline = timers.after(acquireWriterTimeoutMs, () => this.#timedOut(waiting));
      const waiting: Waiting = { write, peer, since: clock.now(), deadline };
      this.#queue.add(waiting);
      this.#queuedBytes += write.bytes;
      peer.waiting.add(waiting);
      peer.waitingBytes += write.bytes;
      this.#watchForStalls();
    } else {
      write.drop();
      this.#forgetIfIdle(peer);
    }
  }

  /** Drops the writes that wait. */
  clear(): void {
    for (const waiting of this.#queue) this.#drop(waiting);
    this.#watchForStalls();
  }

  #mayStart(peer: Peer): boolean {
    if (peer.running >= this.#limit) return false;
    return peer.isSlow ? this.#mayStall() : this.#shared.size < this.#limit;
  }

  #mayStall(): boolean {
    return this.#running - this.#shared.size < MAX_STALLED;
  }

  #start(write: Write, peer: Peer, isShared: boolean = !peer.isSlow): void {
    const { clock } = this.#runtime;
    const running: Running = { peer, startedAt: clock.now() };
    if (isShared) this.#shared.add(running);
    this.#running += 1;
    peer.running += 1;
    write.start(() => {
      this.#shared.delete(running);
      this.#running -= 1;
      peer.running -= 1;
      peer.isSlow = clock.now() - running.startedAt >= this.#stallMs;
      this.#startWaiting();
      this.#forgetIfIdle(peer);
    });
  }

  #startWaiting(): void {
    for (const waiting of this.#queue) {
      if (!this.#mayStart(waiting.peer)) continue;
      this.#unqueue(waiting);
      this.#start(waiting.write, waiting.peer);
    }
    this.#watchForStalls();
  }

  /** Takes the shared writers from stalled writes. Returns whether there were any. */
  #reclaimStalled(): boolean {
    const now = this.#runtime.clock.now();
    const before = this.#shared.size;
    for (const running of this.#shared) {
      if (now < running.startedAt + this.#stallMs || !this.#mayStall()) break;
      this.#shared.delete(running);
      running.peer.isSlow = true;
      this.#lastStallAt = now;
    }
    return this.#shared.size < before;
  }

  /**
   * Keeps a timer that detects stalled writes, but only while packets wait. When none wait, the next `add()` detects
   * them.
   */
  #watchForStalls(): void {
    const [oldest] = this.#shared;
    if (this.#queue.size === 0 || oldest === undefined || !this.#mayStall()) {
      this.#stallCheck?.[Symbol.dispose]();
      this.#stallCheck = undefined;
      return;
    }
    const { clock, timers } = this.#runtime;
    const inMs = Math.max(1, oldest.startedAt + this.#stallMs - clock.now());
    this.#stallCheck ??= timers.after(inMs, () => {
      this.#stallCheck = undefined;
      this.#reclaimStalled();
      this.#startWaiting();
    });
  }

  /**
   * Drops a packet that has waited too long for a writer, with one exception. When many peers stop responding at once,
   * the first write to each of them occupies a shared writer until it counts as stalled. A packet can spend its whole
   * wait behind those writes. So if a write has stalled during its wait, the packet is sent anyway, without a shared
   * writer.
   */
  #timedOut(waiting: Waiting): void {
    const { write, peer, since } = waiting;
    if (this.#lastStallAt >= since && peer.running < this.#limit && this.#mayStall()) {
      this.#unqueue(waiting);
      this.#start(write, peer, false);
    } else {
      this.#drop(waiting);
    }
    this.#watchForStalls();
  }

  /**
   * Makes room in a full queue by dropping packets of the peer that has the most queued. Returns false if that peer is
   * the destination of the new write.
   */
  #makeRoom({ bytes }: Write, peer: Peer): boolean {
    const { maxWaitingPackets, maxWaitingBytes } = this.#settings;
    for (;;) {
      const lacksBytes = this.#queuedBytes + bytes > maxWaitingBytes;
      if (!lacksBytes && this.#queue.size < maxWaitingPackets) return true;
      const usage = (of: Peer): number => (lacksBytes ? of.waitingBytes : of.waiting.size);
      let most = usage(peer) + (lacksBytes ? bytes : 1);
      let victim: Waiting | undefined;
      for (const waiting of this.#queue) {
        if (usage(waiting.peer) <= most) continue;
        most = usage(waiting.peer);
        victim = waiting;
      }
      if (victim === undefined) return false;
      this.#drop(victim);
    }
  }

  #drop(waiting: Waiting): void {
    this.#unqueue(waiting);
    waiting.write.drop();
    this.#forgetIfIdle(waiting.peer);
  }

  #unqueue(waiting: Waiting): void {
    const { write, peer, deadline } = waiting;
    deadline[Symbol.dispose]();
    this.#queue.delete(waiting);
    this.#queuedBytes -= write.bytes;
    peer.waiting.delete(waiting);
    peer.waitingBytes -= write.bytes;
  }

  #peerOf(name: string): Peer {
    let peer = this.#peers.get(name);
    if (peer === undefined) {
      peer = { name, running: 0, waiting: new Set(), waitingBytes: 0, isSlow: false };
      this.#peers.set(name, peer);
    }
    return peer;
  }

  #forgetIfIdle(peer: Peer): void {
    if (peer.running > 0 || peer.waiting.size > 0) return;
    if (!peer.isSlow || this.#peers.size > MAX_IDLE_PEERS) this.#peers.delete(peer.name);
  }
}
