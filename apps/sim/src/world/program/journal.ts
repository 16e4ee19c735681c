import { ProgramError } from '../../errors.ts';
import { seconds } from '../../format.ts';
import { Sha256 } from '../node-sha256.ts';
import { type Disruption, RECOVERY_MS, type Reach } from './disruption.ts';
import { excerptOf } from './log-excerpt.ts';
import type { Network } from './network.ts';
import type { Scheduler } from './node-scheduler.ts';
import { PayloadTrace } from './payload-trace.ts';
import type { Fault, Life, LogLine, Refusal } from './record.ts';

const MAX_REFUSALS = 100;
/** An inspected error of an HTTP client has hundreds. */
const EXCERPTED_LINES = 2000;

/** Writes down what happens in a run. Of the log it keeps the newest lines. */
export class Journal {
  readonly lives: Life[] = [];
  readonly faults: Fault[] = [];
  readonly disruptions: Disruption[] = [];
  readonly listeners: Set<(line: LogLine) => void> = new Set();
  /** Undefined until {@link tracePayloads}. */
  payloads: PayloadTrace | undefined;
  /** Whether {@link cannotTell} fails the simulation. */
  isStrict: boolean = false;
  /** When each replica last got an error that a real system would not have given it. */
  readonly lastRefusedMs: Map<string, number> = new Map();
  /** By text. One with `unless` turns out to be none if that becomes true. */
  readonly #refusals = new Map<string, { refusal: Refusal; unless: (() => boolean) | undefined }>();
  readonly #scheduler: Scheduler;
  readonly #network: Network;
  readonly #keepLogs: number;
  readonly #hash = new Sha256();
  /** A ring buffer. */
  readonly #logs: LogLine[] = [];
  #logCount = 0;

  constructor(scheduler: Scheduler, network: Network, keepLogs: number) {
    this.#scheduler = scheduler;
    this.#network = network;
    this.#keepLogs = keepLogs;
  }

  get logs(): readonly LogLine[] {
    const oldest = this.#logCount % this.#keepLogs;
    return [...this.#logs.slice(oldest), ...this.#logs.slice(0, oldest)];
  }

  get droppedLogs(): number {
    return this.#logCount - this.#logs.length;
  }

  /** At most `count` of the lines that a replica has written since then, oldest first. */
  linesOf(replica: string, sinceMs: number, count: number): readonly string[] {
    const lines: string[] = [];
    for (
      let at = this.#logCount - 1;
      at >= this.droppedLogs && lines.length < EXCERPTED_LINES;
      at--
    ) {
      const line = this.#logs[at % this.#keepLogs];
      if (line === undefined || line.atMs < sinceMs) break;
      if (line.replica === replica) lines.push(line.text);
    }
    return excerptOf(lines.reverse(), count);
  }

  get sha256(): string {
    return this.#hash.hex();
  }

  get refusals(): readonly Refusal[] {
    const all = [...this.#refusals.values()];
    return all.filter(({ unless }) => !unless?.()).map(({ refusal }) => ({ ...refusal }));
  }

  /** Records a call that the simulation could not carry out. */
  refuse(
    replica: string,
    text: string,
    { severity = 'error', unless }: { severity?: Refusal['severity']; unless?: () => boolean },
  ): void {
    if (severity === 'error' && !unless?.()) this.lastRefusedMs.set(replica, this.#scheduler.now);
    this.#count({ replica, text, severity }, unless);
  }

  /** Records that the simulation goes on in one way, where a real system might take another. */
  cannotTell(replica: string, text: string): void {
    this.#count({ replica, text, severity: 'warning', undecided: true }, undefined);
    if (!this.isStrict) return;
    const where = `on ${replica} at ${seconds(this.#scheduler.now)}`;
    this.#scheduler.fail(
      new ProgramError(`the simulation cannot tell what happens ${where}: ${text}`),
    );
  }

  #count(facts: Omit<Refusal, 'atMs' | 'count'>, unless: (() => boolean) | undefined): void {
    const { text } = facts;
    const known = this.#refusals.get(text);
    if (known !== undefined) known.refusal.count++;
    else if (this.#refusals.size < MAX_REFUSALS || this.refusals.length < MAX_REFUSALS) {
      const refusal = { ...facts, atMs: this.#scheduler.now, count: 1 };
      this.#refusals.set(text, { refusal, unless });
    }
  }

  /** Starts the trace with payloads. It begins with the log so far. */
  tracePayloads(): void {
    if (this.payloads !== undefined) return;
    this.payloads = new PayloadTrace(() => this.#scheduler.now);
    for (const { replica, text } of this.logs) this.payloads.add(`${replica} has logged`, text);
  }

  log(replica: string, stream: LogLine['stream'], text: string): void {
    const line = { atMs: this.#scheduler.now, replica, stream, text };
    this.#logs[this.#logCount++ % this.#keepLogs] = line;
    // Indented lines are stack frames and inspected objects, whose layout differs between versions of Node.
    if (!text.startsWith(' ')) this.#addToHash(`${replica} ${text}`);
    this.payloads?.add(`${replica} logs`, text);
    try {
      for (const listener of this.listeners) listener(line);
    } catch (error) {
      this.#scheduler.fail(error);
    }
  }

  /** Records a step that lasts until the result is called. One without a `reach` is graceful: no request needs to fail. */
  begin(label: string, replicas: readonly string[], reach: Reach | undefined): () => void {
    const dependency = reach?.type === 'dependency' && { dependency: reach.name };
    const fault: Fault = { label, replicas, startMs: this.#scheduler.now, ...dependency };
    this.faults.push(fault);
    if (reach !== undefined) this.disruptions.push({ fault, reach });
    this.trace(label);
    return () => {
      fault.endMs ??= this.#scheduler.now;
    };
  }

  /** The faults that were in force, or from which the program may have been recovering, between then and now. */
  disruptionsSince(sinceMs: number): readonly Disruption[] {
    return this.disruptions.filter(
      ({ fault: { endMs = sinceMs } }) => endMs + RECOVERY_MS >= sinceMs,
    );
  }

  /** Adds an event to the hash, and to the trace with payloads. */
  trace(text: string): void {
    this.#addToHash(text);
    this.payloads?.add(text);
  }

  #addToHash(text: string): void {
    this.#hash.update(Buffer.from(`${this.#scheduler.now} ${this.#network.flights} ${text}\n`));
  }
}
