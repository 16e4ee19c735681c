/** Messages that a member queues for gossip. It drops those sent most often beyond that. A power of two. K-23 */
const QUEUE_SIZE = 4096;

/**
 * The broadcast queue of every member. All messages go into every packet and are sent equally often, so a queue is a FIFO
 * in a ring buffer, and a packet is a range of it. A message is `heartbeat << 16 | instance`.
 */
export class SendQueues {
  /** By `member * QUEUE_SIZE + position % QUEUE_SIZE`. */
  readonly messages: Int32Array;
  /** The position of each member's oldest message, and the one after its newest. */
  readonly head: Int32Array;
  readonly tail: Int32Array;
  /** The size of each member's messages. */
  readonly bytes: Float64Array;
  /** Messages that were dropped from a full queue. */
  dropped: number = 0;
  /** For each message: the number of packets that its member has sent when it is sent for the last time. */
  readonly #expiresAt: Int32Array;
  readonly #packets: Int32Array;
  readonly #retransmitLimit: number;
  readonly #bytesOf: Float64Array;

  /** @param bytesOf the size of a message, by instance. */
  constructor(members: number, retransmitLimit: number, bytesOf: Float64Array) {
    this.messages = new Int32Array(members * QUEUE_SIZE);
    this.#expiresAt = new Int32Array(members * QUEUE_SIZE);
    this.head = new Int32Array(members);
    this.tail = new Int32Array(members);
    this.bytes = new Float64Array(members);
    this.#packets = new Int32Array(members);
    this.#retransmitLimit = retransmitLimit;
    this.#bytesOf = bytesOf;
  }

  isEmpty(member: number): boolean {
    return this.head[member] === this.tail[member];
  }

  push(member: number, instance: number, heartbeat: number): void {
    const tail = this.tail[member] ?? 0;
    if (tail - (this.head[member] ?? 0) === QUEUE_SIZE) {
      this.#shift(member);
      this.dropped++;
    }
    const slot = slotOf(member, tail);
    this.messages[slot] = (heartbeat << 16) | instance;
    this.#expiresAt[slot] = (this.#packets[member] ?? 0) + this.#retransmitLimit;
    this.tail[member] = tail + 1;
    this.bytes[member] = (this.bytes[member] ?? 0) + (this.#bytesOf[instance] ?? 0);
  }

  /** Counts one packet, and removes the messages that have reached the retransmit limit. */
  sent(member: number): void {
    const packets = (this.#packets[member] ?? 0) + 1;
    this.#packets[member] = packets;
    while (
      !this.isEmpty(member) &&
      (this.#expiresAt[slotOf(member, this.head[member] ?? 0)] ?? 0) <= packets
    ) {
      this.#shift(member);
    }
  }

  #shift(member: number): void {
    const head = this.head[member] ?? 0;
    const instance = (this.messages[slotOf(member, head)] ?? 0) & 0xffff;
    this.bytes[member] = (this.bytes[member] ?? 0) - (this.#bytesOf[instance] ?? 0);
    this.head[member] = head + 1;
  }
}

export function slotOf(member: number, position: number): number {
  return member * QUEUE_SIZE + (position & (QUEUE_SIZE - 1));
}
