import { plain } from '../format.ts';
import { wallMs } from '../node-wall-clock.ts';
import type { CommandContext } from './command.ts';

/** Real milliseconds between two updates of the status line. */
const STATUS_EVERY_MS = 200;
const CLEAR_LINE = '\r\u001b[K';

/** Standard error during a run: lines that stay, and on a terminal a status line below them. */
export class LiveOutput implements Disposable {
  readonly #write: (text: string) => void;
  readonly #showsStatus: boolean;
  #shownAtMs: number | undefined;

  /** @param forcesStatus whether to show the status line without a terminal too */
  constructor({ stderr, showsProgress }: CommandContext, forcesStatus: boolean) {
    this.#write = stderr;
    this.#showsStatus = showsProgress || forcesStatus;
  }

  /** The text may quote a program, whose escape sequences are not for this terminal. */
  line(text: string): void {
    this.clear();
    this.#write(`${plain(text)}\n`);
  }

  status(text: string): void {
    const now = wallMs();
    if (!this.#showsStatus || now - (this.#shownAtMs ?? -Infinity) < STATUS_EVERY_MS) return;
    this.#shownAtMs = now;
    this.#write(`${CLEAR_LINE}${text}`);
  }

  /** Removes the status line. */
  clear(): void {
    if (this.#shownAtMs !== undefined) this.#write(CLEAR_LINE);
    this.#shownAtMs = undefined;
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}
