import { Histogram } from '../../../checks/histogram.ts';
import { LATE_MS } from '../../late-heartbeat.ts';
import type { HeartbeatWindow } from '../../sweep/heartbeat-watch.ts';
import type { Conditions } from '../conditions.ts';
import type { Uniform } from './network.ts';

/** An encoded heartbeat holds the whole entry of its instance: a varint for each token, and its other fields. */
const TOKEN_BYTES = 4.94;
const ENTRY_BYTES = 92;

/**
 * Which heartbeat of each instance every member has, and how long they took. Heartbeats are numbered from 1; at the
 * start everybody has number 0. The measured ring's instances come first, those of other rings only add load.
 */
export class Heartbeats {
  /** Instances of all rings. */
  readonly count: number;
  /** The newest heartbeat by `member * count + instance`. */
  readonly known: Uint16Array;
  /** The size of a heartbeat, by instance. */
  readonly bytes: Float64Array;
  /** The size of all rings. */
  readonly totalBytes: number;
  readonly propagation: Histogram = new Histogram();
  /** Deliveries that took {@link LATE_MS} or more. */
  late: number = 0;
  oldestMs: number = 0;
  readonly #members: number;
  readonly #measured: number;
  readonly #window: HeartbeatWindow;
  readonly #periodMs: Float64Array;
  readonly #firstAt: Float64Array;

  constructor(conditions: Conditions, window: HeartbeatWindow, uniform: Uniform) {
    const { nodes, instances = nodes, heartbeatPeriodMs, tokens, otherRings = [] } = conditions;
    const all = [{ instances, heartbeatPeriodMs, tokens }, ...otherRings].flatMap((ring) =>
      Array.from({ length: ring.instances }, () => ring),
    );
    this.count = all.length;
    this.known = new Uint16Array(nodes * all.length);
    this.bytes = Float64Array.from(all, (ring) =>
      Math.round(ENTRY_BYTES + TOKEN_BYTES * ring.tokens),
    );
    this.totalBytes = this.bytes.reduce((sum, bytes) => sum + bytes, 0);
    this.#members = nodes;
    this.#measured = instances;
    this.#window = window;
    this.#periodMs = Float64Array.from(all, (ring) => ring.heartbeatPeriodMs);
    this.#firstAt = this.#periodMs.map((periodMs) => uniform() * periodMs);
  }

  /** The member that runs an instance. */
  memberOf(instance: number): number {
    return instance % this.#members;
  }

  writtenAt(instance: number, heartbeat: number): number {
    return (this.#firstAt[instance] ?? 0) + (heartbeat - 1) * (this.#periodMs[instance] ?? 0);
  }

  /** Records that a member has received a newer heartbeat, which stands for the ones that it missed too. */
  learn(member: number, instance: number, heartbeat: number, now: number): void {
    const at = member * this.count + instance;
    const before = this.known[at] ?? 0;
    this.known[at] = heartbeat;
    if (instance >= this.#measured || member === this.memberOf(instance)) return;
    const { fromMs, untilMs } = this.#window;
    if (now >= fromMs)
      this.oldestMs = Math.max(this.oldestMs, now - this.writtenAt(instance, before));
    for (let missed = before + 1; missed <= heartbeat; missed++) {
      const writtenAt = this.writtenAt(instance, missed);
      if (writtenAt < fromMs || writtenAt >= untilMs) continue;
      this.propagation.add(now - writtenAt);
      if (now - writtenAt >= LATE_MS) this.late++;
    }
  }

  /** Counts what has not arrived as arriving now. Returns the number of measured heartbeats. */
  finish(now: number): number {
    const { fromMs, untilMs } = this.#window;
    let written = 0;
    for (let instance = 0; instance < this.#measured; instance++) {
      const newest = this.known[this.memberOf(instance) * this.count + instance] ?? 0;
      for (let member = 0; member < this.#members; member++)
        this.learn(member, instance, newest, now);
      for (let heartbeat = 1; heartbeat <= newest; heartbeat++) {
        const writtenAt = this.writtenAt(instance, heartbeat);
        if (writtenAt >= fromMs && writtenAt < untilMs) written++;
      }
    }
    return written;
  }
}
