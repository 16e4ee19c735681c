import { onAbort } from './abort.ts';
import { Mailbox, type MailboxOptions } from './mailbox.ts';

/** Fans events out to readers. Each gets all events from the moment it subscribes. */
export class EventReaders<T> {
  readonly #options: MailboxOptions<T>;
  readonly #mailboxes = new Set<Mailbox<T>>();
  #closed: boolean = false;

  /** @param options each reader's buffer size, and how it learns that it missed events */
  constructor(options: MailboxOptions<T>) {
    this.#options = options;
  }

  /** Returns how many readers miss the event because their buffer is full. */
  publish(event: T): number {
    let missed = 0;
    for (const mailbox of this.#mailboxes) if (!mailbox.push(event)) missed += 1;
    return missed;
  }

  read(signal: AbortSignal | undefined): AsyncIterableIterator<T> {
    const mailbox = new Mailbox<T>(this.#options);
    if (this.#closed) mailbox.close();
    else this.#mailboxes.add(mailbox);
    const forget = (): void => void this.#mailboxes.delete(mailbox);
    const link = onAbort(signal, forget);
    const values = mailbox.values({ signal });
    return {
      next: () => values.next(),
      return: async () => {
        link[Symbol.dispose]();
        forget();
        await values.return?.();
        return { done: true, value: undefined };
      },
      [Symbol.asyncIterator]() {
        return this;
      },
    };
  }

  /** Ends the loops of all readers, once they have drained their buffers. */
  close(): void {
    this.#closed = true;
    for (const mailbox of this.#mailboxes) mailbox.close();
    this.#mailboxes.clear();
  }
}
