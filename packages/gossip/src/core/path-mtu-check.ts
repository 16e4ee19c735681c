import { formatAddress } from '@ml/transport/internal';
import { buildPackets, encodeMessage, labelOverhead } from '../wire/index.ts';
import type { CoreContext } from './context.ts';
import type { Identity } from './identity.ts';
import { pingFrom } from './ping.ts';

/** With encryption and the headers of UDP and IPv6, a packet of this size still fits in 1280 bytes, the least MTU of IPv6. */
const SAFE_BYTES = 1200;
const INTERVAL_MS = 10_000;
/**
 * How many large pings must be lost in a row before the warning. With 5% random loss in each direction, about one ping
 * in ten goes unanswered, so five in a row do so by chance once in 100,000 checks.
 */
const ATTEMPTS = 5;

/**
 * Detects a path that silently drops large datagrams, as in RFC 8899. After a large packet of gossip, it pings the receiver
 * with padding up to the packet size. If only pings without padding are answered, it warns. G-75
 */
export class PathMtuCheck {
  readonly #context: CoreContext;
  #nextCheckAt = Number.NEGATIVE_INFINITY;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  /** Reports that a gossip packet of `bytes` bytes was sent. A large packet starts a check, at most once per interval. */
  sent(now: number, to: Identity, bytes: number): void {
    if (bytes <= SAFE_BYTES || now < this.#nextCheckAt) return;
    this.#nextCheckAt = now + INTERVAL_MS;
    this.#attempt(now, to, ATTEMPTS);
  }

  #attempt(now: number, to: Identity, left: number): void {
    const { maxPacketBytes, log } = this.#context;
    if (left === 0) {
      log.warn(
        { member: to.name, to: formatAddress(to.address), about_bytes: maxPacketBytes },
        'large UDP packets are dropped on the path to a member: set gossip.maxPacketBytes to the path MTU minus 48',
      );
      return;
    }
    this.#ping(now, to, maxPacketBytes, (lostAt, isLargeAnswered) => {
      if (isLargeAnswered) return;
      // A member that answers neither ping is down or slow, which says nothing about sizes.
      this.#ping(lostAt, to, 0, (at, isSmallAnswered) => {
        if (isSmallAnswered) this.#attempt(at, to, left - 1);
      });
    });
  }

  /**
   * Sends a ping that is padded to `paddedBytes`. Padding is safe, because decoders ignore what follows the fields of a
   * ping.
   */
  #ping(
    now: number,
    to: Identity,
    paddedBytes: number,
    done: (at: number, isAnswered: boolean) => void,
  ): void {
    const { config, pings, self, emit } = this.#context;
    const { label, probeTimeoutMs } = config;
    const seqNo = pings.add(now + probeTimeoutMs, {
      onAck: (at) => done(at, true),
      onExpire: (at) => done(at, false),
    });
    const ping = encodeMessage(pingFrom(self, seqNo, to.name));
    const padded = new Uint8Array(Math.max(ping.length, paddedBytes - labelOverhead(label)));
    padded.set(ping);
    for (const bytes of buildPackets([padded], { label, compress: false, crc: false })) {
      emit({ type: 'packet', to: to.address, bytes });
    }
  }
}
