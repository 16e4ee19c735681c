/** A message that is being received or handled. */
export interface HeldMessage {
  /** The memory that the message takes. */
  bytes: number;
  /** Drops the message, because there is no memory for it. */
  readonly cut: () => void;
}

/**
 * The memory for everything that others are sending, packets and streams alike. When there is not enough, the largest
 * message is cut. So a flood of large ones does not keep out the small ones that members send. T-21
 */
export class ReceiveBudget {
  readonly #limitBytes: number;
  readonly #held = new Set<HeldMessage>();
  #bytes = 0;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  /** Accounts for `bytes` more memory of a message, or less if `bytes` is negative. */
  hold(message: HeldMessage, bytes: number): void {
    this.#held.add(message);
    message.bytes += bytes;
    this.#bytes += bytes;
    while (this.#bytes > this.#limitBytes) {
      const largest = [...this.#held].reduce((a, b) => (b.bytes > a.bytes ? b : a));
      this.release(largest);
      largest.cut();
    }
  }

  /** The message was handled or given up. Does nothing the second time. */
  release(message: HeldMessage): void {
    if (this.#held.delete(message)) this.#bytes -= message.bytes;
  }
}
