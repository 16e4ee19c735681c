import {
  AbortedError,
  callHandler,
  checkOptions,
  kindOf,
  type OptionNames,
  optionRules,
  type Runtime,
  type Timer,
} from '@ml/runtime';
import { RingOptionsError } from './lookup/errors.ts';
import { REFUSAL } from './option-rules.ts';
import { retry } from './retry.ts';

/**
 * The work for one key. `signal` aborts when the instance loses the key, the key is removed, or the tasks are closed. If the
 * task throws, its signal aborts too, and it is restarted after 100 ms, doubling up to 30 s. If it returns, it runs again only
 * after the key was lost and regained.
 */
export type KeyTask = (key: string, options: { readonly signal: AbortSignal }) => unknown;

/** Options of `runPerKey()`. */
export interface KeyTasksOptions {
  /** Gets what a task throws, apart from the abort of its signal. Default: it is logged. */
  readonly onError?: ((error: unknown, key: string) => void) | undefined;
}

/** The tasks of `runPerKey()`. */
export interface KeyTasks extends AsyncDisposable {
  /** The keys whose task has started and has not been told to stop. */
  readonly owned: readonly string[];
  /**
   * Replaces the keys. The tasks of those that stay keep running. After `close()` it starts nothing.
   * @throws {RingOptionsError} when a key is not a string; nothing changes then
   */
  setKeys(keys: Iterable<string>): void;
  /** Aborts all tasks and waits for them. A task that ignores its signal is awaited, with a warning every 5 s. */
  close(): Promise<void>;
}

export interface KeyTasksSetup {
  readonly name: string;
  readonly runtime: Runtime;
  readonly keys: Iterable<string>;
  readonly task: KeyTask;
  readonly options: KeyTasksOptions | undefined;
  /** Yields which keys this instance owns, whenever that may have changed, until the signal aborts. */
  readonly ownership: (signal: AbortSignal) => AsyncIterable<(key: string) => boolean>;
  readonly onClosed: () => void;
}

interface Running {
  readonly stop: AbortController;
  hasEnded: boolean;
}

const OPTIONS: OptionNames<KeyTasksOptions> = { onError: optionRules.function };

/** Work in one turn of the event loop, in lookups: a few milliseconds. */
const TURN_BUDGET = 20_000;
/** What it costs to start or abort a task, in lookups. */
const TASK_COST = 200;
const WARNING_INTERVAL_MS = 5000;

/** Keeps one task running for each of a set of keys that this instance owns. */
export class KeyTaskRunner implements KeyTasks {
  readonly #setup: KeyTasksSetup;
  readonly #closed = new AbortController();
  /** One for all tasks, since a stack trace costs more than the abort. */
  readonly #reason = new AbortedError('the task of a key that this instance no longer has');
  readonly #running = new Map<string, Running>();
  /** Tasks that were aborted and have not ended, with the time of the abort. Their keys get no new task until then. */
  readonly #stopping = new Map<string, number>();
  #keys: ReadonlySet<string>;
  #owns: (key: string) => boolean = () => false;
  /** Whether keys or owners have changed since the current pass began. */
  #isOutdated: boolean = false;
  #pass: Generator<number> | undefined;
  #warnings: Timer | undefined;
  #closing: Promise<void> | undefined;
  #onIdle: (() => void) | undefined;

  /** @throws {RingOptionsError} */
  constructor(setup: KeyTasksSetup) {
    checkOptions('runPerKey', { task: setup.task }, { task: optionRules.function }, REFUSAL);
    checkOptions('runPerKey', setup.options ?? {}, OPTIONS, { refuse: REFUSAL.refuse });
    this.#setup = setup;
    this.#keys = keySetOf(setup.keys);
    void this.#follow();
  }

  get owned(): readonly string[] {
    return [...this.#running.keys()];
  }

  setKeys(keys: Iterable<string>): void {
    this.#keys = keySetOf(keys);
    this.reconcile();
  }

  close(): Promise<void> {
    this.#closing ??= new Promise<void>((resolve) => {
      this.#onIdle = resolve;
      this.#closed.abort();
      this.reconcile();
    }).then(this.#setup.onClosed);
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Aborts all tasks in this turn, and stops the warnings about those that go on, which would keep the process alive. */
  abandon(): void {
    void this.close();
    for (const [key, running] of this.#running) this.#stop(key, running);
    this.#warnings?.[Symbol.dispose]();
  }

  async #follow(): Promise<void> {
    const { ownership, runtime, name } = this.#setup;
    const { signal } = this.#closed;
    try {
      for await (const owns of ownership(signal)) {
        this.#owns = owns;
        this.reconcile();
      }
    } catch (err) {
      if (!signal.aborted) runtime.log.error({ ring: name, err }, 'following the owners failed');
    }
    await this.close();
  }

  /** Schedules a pass over the keys. One that is under way is completed first, or constant changes would starve the last keys. */
  reconcile(): void {
    this.#isOutdated = true;
    if (this.#pass !== undefined) return;
    this.#pass = this.#passes();
    // Not in a timer: a test's fake timers would keep close() waiting. Not synchronous: a task may use the result of runPerKey().
    void Promise.resolve().then(() => this.#work());
  }

  #work(): void {
    for (let budget = TURN_BUDGET; budget > 0; ) {
      const step = this.#pass?.next();
      if (step?.done !== false) {
        this.#pass = undefined;
        this.#checkIdle();
        return;
      }
      budget -= step.value;
    }
    this.#setup.runtime.timers.after(0, () => this.#work());
  }

  /** Yields the cost of each step. */
  *#passes(): Generator<number> {
    while (this.#isOutdated) {
      this.#isOutdated = false;
      for (const [key, running] of this.#running) {
        yield this.#isWanted(key) ? 1 : this.#stop(key, running);
      }
      if (this.#closed.signal.aborted) continue;
      for (const key of this.#keys) yield this.#startIfDue(key);
    }
  }

  #isWanted(key: string): boolean {
    return this.#owns(key) && this.#keys.has(key) && !this.#closed.signal.aborted;
  }

  #startIfDue(key: string): number {
    if (!this.#isWanted(key) || this.#running.has(key) || this.#stopping.has(key)) return 1;
    const { task, runtime } = this.#setup;
    const running = { stop: new AbortController(), hasEnded: false };
    this.#running.set(key, running);
    void retry((signal) => task(key, { signal }), {
      runtime,
      signal: running.stop.signal,
      report: (error) => this.#report(error, key),
    }).then(() => {
      running.hasEnded = true;
      if (!this.#stopping.delete(key)) return;
      // The key may have come back meanwhile.
      if (this.#isWanted(key)) this.reconcile();
      this.#checkIdle();
    });
    return TASK_COST;
  }

  #stop(key: string, { stop, hasEnded }: Running): number {
    const { clock, timers } = this.#setup.runtime;
    this.#running.delete(key);
    if (!hasEnded) {
      this.#stopping.set(key, clock.now());
      this.#warnings ??= timers.every(WARNING_INTERVAL_MS, () => this.#warnOfStuck());
    }
    stop.abort(this.#reason);
    return TASK_COST;
  }

  #checkIdle(): void {
    if (this.#stopping.size > 0) return;
    this.#warnings?.[Symbol.dispose]();
    this.#warnings = undefined;
    if (this.#running.size === 0) this.#onIdle?.();
  }

  #warnOfStuck(): void {
    const { runtime, name } = this.#setup;
    const [oldest] = this.#stopping;
    if (oldest === undefined || runtime.clock.now() - oldest[1] < WARNING_INTERVAL_MS) return;
    runtime.log.warn(
      { ring: name, key: oldest[0], tasks: this.#stopping.size },
      'tasks of runPerKey() still run after their abort: make them honour their signal',
    );
  }

  #report(error: unknown, key: string): void {
    const { options, runtime, name } = this.#setup;
    const log = (err: unknown, text: string) => runtime.log.error({ ring: name, key, err }, text);
    const { onError = () => log(error, 'the task of a key failed') } = options ?? {};
    callHandler(
      () => onError(error, key),
      (err) => log(err, 'onError of runPerKey() failed'),
    );
  }
}

function keySetOf(keys: Iterable<string>): ReadonlySet<string> {
  // A string is iterable too, and would give a key for each character.
  if (typeof keys === 'string' || typeof Object(keys)[Symbol.iterator] !== 'function') {
    throw new RingOptionsError(`runPerKey: the keys are ${kindOf(keys)}; pass an array of strings`);
  }
  const set = new Set(keys);
  for (const key of set) {
    if (typeof key === 'string') continue;
    throw new RingOptionsError(`runPerKey: a key is ${kindOf(key)}; pass an id as String(id)`);
  }
  return set;
}
