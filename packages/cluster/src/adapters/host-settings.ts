import { LimitedLog, type Runtime } from '@ml/runtime';

/** That of express-rate-limit and `@fastify/rate-limit`. */
const DEFAULT_WINDOW_MS = 60_000;
/** A program can make a name for each tenant. Those beyond this many are not compared. */
const MAX_NAMES = 1000;

/**
 * Checks the numbers and names that a library passes on from its configuration, where an unset variable becomes `NaN`,
 * `undefined` or 0. Each mistake gets one warning. None throws, because earlier releases accepted them.
 */
export class HostSettings {
  readonly #where: string;
  readonly #log: LimitedLog;
  readonly #users = new Map<string, unknown>();

  constructor(where: string, runtime: Pick<Runtime, 'clock' | 'log'>) {
    this.#where = where;
    this.#log = new LimitedLog(runtime, { intervalMs: Number.POSITIVE_INFINITY });
  }

  /** The window of a rate limit in milliseconds. */
  windowMs(option: string, given: unknown): number {
    if (!this.checkNumber(option, given, 'the window is one minute')) return DEFAULT_WINDOW_MS;
    const windowMs = Number(given);
    if (windowMs <= 0) this.#wrong(option, given, 'leaves an empty window, so nothing is limited');
    return windowMs;
  }

  /** Whether a value is a number, or the text of one. @param effect what happens otherwise */
  checkNumber(option: string, given: unknown, effect: string): boolean {
    if (given !== null && given !== '' && !Number.isNaN(Number(given))) return true;
    this.#wrong(option, given, `is not a number, so ${effect}`);
    return false;
  }

  /** Warns if the name has had another user. */
  claim(name: string, user: unknown, clash: string): void {
    if (!this.#users.has(name)) {
      if (this.#users.size < MAX_NAMES) this.#users.set(name, user);
    } else if (this.#users.get(name) !== user) {
      this.#log.warn({ name }, `${this.#where}: ${clash}`, name);
    }
  }

  warn(fields: Readonly<Record<string, unknown>>, problem: string): void {
    this.#log.warn(fields, `${this.#where}: ${problem}`);
  }

  #wrong(option: string, given: unknown, problem: string): void {
    this.warn({ value: String(given) }, `${option} ${problem}; check where its value comes from`);
  }
}

const shared = new WeakMap<object, HostSettings>();

/** The checks of all adapters on one store. */
export function settingsOf(store: object, where: string, runtime: Runtime): HostSettings {
  const settings = shared.get(store) ?? new HostSettings(where, runtime);
  shared.set(store, settings);
  return settings;
}
