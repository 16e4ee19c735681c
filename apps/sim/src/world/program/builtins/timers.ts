import { promisify } from 'node:util';
import type { Timer } from '@ml/runtime';
import { share } from '../node-patches.ts';
import { systemError } from '../node-realm.ts';
import { KeepAlive, type SimProcess } from '../process.ts';
import type { Callback, Exports } from './host.ts';

const MAX_DELAY_MS = 2 ** 31 - 1;

/** What `setTimeout`, `setInterval` and `setImmediate` return. */
class Timeout {
  readonly #timers: SimTimers;
  readonly #alive: KeepAlive;
  readonly #ms: number;
  readonly #repeats: boolean;
  #run: (() => void) | undefined;
  #timer: Timer | undefined;
  #id: number | undefined;
  /** Tells a timer that was due during a block from one that was refreshed since. */
  #round = 0;

  constructor(timers: SimTimers, run: () => void, ms: number, repeats: boolean) {
    this.#timers = timers;
    this.#alive = new KeepAlive(timers.owner);
    this.#run = run;
    this.#ms = ms;
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    if (this.#run === undefined) return this;
    const round = ++this.#round;
    this.#timer?.[Symbol.dispose]();
    this.#alive.setActive(true);
    this.#timer = this.#timers.owner.timer(this.#ms, () => {
      if (round !== this.#round) return;
      if (this.#repeats) this.refresh();
      else this.#stop();
      this.#run?.call(this);
    });
    return this;
  }

  close(): this {
    this.#run = undefined;
    this.#timer?.[Symbol.dispose]();
    this.#stop();
    return this;
  }

  ref(): this {
    this.#alive.setWanted(true);
    return this;
  }

  unref(): this {
    this.#alive.setWanted(false);
    return this;
  }

  hasRef(): boolean {
    return this.#alive.wanted;
  }

  [Symbol.toPrimitive](): number {
    this.#id ??= ++this.#timers.lastId;
    this.#timers.byId.set(this.#id, this);
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #stop(): void {
    this.#alive.setActive(false);
    if (this.#id !== undefined) this.#timers.byId.delete(this.#id);
  }
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

/** The timers of one process, in virtual time. */
export class SimTimers {
  readonly owner: SimProcess;
  /** Timers whose number the program has asked for. */
  readonly byId: Map<number, { close(): void }> = new Map();
  lastId = 0;

  constructor(owner: SimProcess) {
    this.owner = owner;
  }

  /** `node:timers`, whose functions are also globals. */
  module(): Exports {
    share(Timeout);
    const promises = this.#promises();
    const clear = (handle: unknown): void => {
      (handle instanceof Timeout ? handle : this.byId.get(Number(handle)))?.close();
    };
    const setTimeout = (run: Callback, ms: unknown, ...args: unknown[]) =>
      new Timeout(this, this.#bound(run, args), delayOf(ms), false);
    const setInterval = (run: Callback, ms: unknown, ...args: unknown[]) =>
      new Timeout(this, this.#bound(run, args), delayOf(ms), true);
    const setImmediate = (run: Callback, ...args: unknown[]) =>
      new Timeout(this, this.#bound(run, args), 0, false);
    return {
      setTimeout: Object.assign(setTimeout, { [promisify.custom]: promises.setTimeout }),
      setImmediate: Object.assign(setImmediate, { [promisify.custom]: promises.setImmediate }),
      setInterval,
      clearTimeout: clear,
      clearInterval: clear,
      clearImmediate: clear,
      promises,
    };
  }

  #bound(run: Callback, args: unknown[]): () => void {
    if (typeof run !== 'function')
      throw new TypeError('the callback of a timer must be a function');
    if (args.length === 0) return this.owner.inContext(run);
    return this.owner.inContext(function (this: unknown) {
      run.apply(this, args);
    });
  }

  #promises() {
    const wait = (ms: number, value: unknown, { signal, ref = true }: WaitOptions = {}) =>
      new Promise((resolve, reject) => {
        const done = (): void => {
          signal?.removeEventListener('abort', abort);
          resolve(value);
        };
        const timeout = new Timeout(this, done, ms, false);
        const abort = (): void => {
          timeout.close();
          const fields = { name: 'AbortError', cause: signal?.reason };
          reject(systemError('ABORT_ERR', 'The operation was aborted', fields));
        };
        if (!ref) timeout.unref();
        if (signal?.aborted) abort();
        else signal?.addEventListener('abort', abort, { once: true });
      });
    const { scheduler } = this.owner;
    return {
      setTimeout: (ms: unknown, value: unknown, options?: WaitOptions) =>
        wait(delayOf(ms), value, options),
      setImmediate: (value: unknown, options?: WaitOptions) => wait(0, value, options),
      async *setInterval(ms: unknown, value: unknown, options?: WaitOptions) {
        for (let dueAt = scheduler.now + delayOf(ms); ; dueAt += delayOf(ms)) {
          yield await wait(dueAt - scheduler.now, value, options);
        }
      },
      scheduler: {
        wait: (ms: unknown, options?: WaitOptions) => wait(delayOf(ms), undefined, options),
        yield: () => wait(0, undefined),
      },
    };
  }
}

/** As in Node, a delay out of range is 1 ms. */
function delayOf(given: unknown): number {
  const ms = Number(given);
  return ms >= 1 && ms <= MAX_DELAY_MS ? Math.trunc(ms) : 1;
}
