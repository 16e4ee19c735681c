import { BoundedMap } from './bounded-map.ts';
import { checkOptions } from './options.ts';
import type { Runtime } from './runtime.ts';

/** If there are more topics than this, the one that was logged longest ago is deleted. It can be logged again then. */
const MAX_TOPICS = 1024;

/**
 * A rate-limited log for problems that peers can cause, so that they cannot fill the disk. It writes one line per
 * interval for each message and topic. The field `suppressed` counts the lines omitted since the last.
 */
export class LimitedLog {
  readonly #runtime: Pick<Runtime, 'clock' | 'log'>;
  readonly #intervalMs: number;
  readonly #topics = new BoundedMap<string, { readonly loggedAt: number; suppressed: number }>(
    MAX_TOPICS,
  );

  constructor(runtime: Pick<Runtime, 'clock' | 'log'>, options: { readonly intervalMs: number }) {
    checkOptions('LimitedLog', options, { intervalMs: true });
    this.#runtime = runtime;
    this.#intervalMs = options.intervalMs;
  }

  /** @param topic separates lines with the same message, by peer for example. */
  warn(fields: object, message: string, topic = ''): void {
    this.#write('warn', fields, message, topic);
  }

  /** As {@link warn}. */
  info(fields: object, message: string, topic = ''): void {
    this.#write('info', fields, message, topic);
  }

  /** As {@link warn}. */
  error(fields: object, message: string, topic = ''): void {
    this.#write('error', fields, message, topic);
  }

  #write(level: 'info' | 'warn' | 'error', fields: object, message: string, topic: string): void {
    const { clock, log } = this.#runtime;
    const key = `${message}\n${topic}`;
    const now = clock.now();
    const last = this.#topics.get(key);
    if (last !== undefined && now - last.loggedAt < this.#intervalMs) {
      last.suppressed += 1;
      return;
    }
    this.#topics.set(key, { loggedAt: now, suppressed: 0 });
    const suppressed = last?.suppressed ?? 0;
    log[level](suppressed > 0 ? { ...fields, suppressed } : fields, message);
  }
}
