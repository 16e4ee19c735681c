import { Sha256 } from '../node-sha256.ts';
import type { Network } from './network.ts';
import type { Scheduler } from './node-scheduler.ts';
import type { Fault, Life, LogLine } from './record.ts';

/** Writes down what happens in a run. Of the log it keeps the newest lines. */
export class Journal {
  readonly lives: Life[] = [];
  readonly faults: Fault[] = [];
  readonly listeners: Set<(line: LogLine) => void> = new Set();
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

  get sha256(): string {
    return this.#hash.hex();
  }

  log(replica: string, stream: LogLine['stream'], text: string): void {
    const line = { atMs: this.#scheduler.now, replica, stream, text };
    this.#logs[this.#logCount++ % this.#keepLogs] = line;
    // Indented lines are stack frames and inspected objects, whose layout differs between versions of Node.
    if (!text.startsWith(' ')) this.trace(`${replica} ${text}`);
    try {
      for (const listener of this.listeners) listener(line);
    } catch (error) {
      this.#scheduler.fail(error);
    }
  }

  /** Records a fault that lasts until the result is called. */
  begin(label: string, replicas: readonly string[] = []): () => void {
    const fault: Fault = { label, replicas, startMs: this.#scheduler.now };
    this.faults.push(fault);
    this.trace(label);
    return () => {
      fault.endMs ??= this.#scheduler.now;
    };
  }

  /** Adds an event to the hash. */
  trace(text: string): void {
    this.#hash.update(Buffer.from(`${this.#scheduler.now} ${this.#network.flights} ${text}\n`));
  }
}
