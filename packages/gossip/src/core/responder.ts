import type { Address } from '@ml/transport';
import { formatAddress, formatIp } from '@ml/transport/internal';
import type { Ack, IndirectPing, Ping } from '../wire/index.ts';
import type { CoreContext } from './context.ts';
import type { Outbox } from './outbox.ts';
import { pingFrom } from './ping.ts';
import { RateLimiter } from './rate-limiter.ts';

/** Answers pings, and pings members that others or the application ask for. G-13 */
export class Responder {
  readonly #context: CoreContext;
  readonly #outbox: Outbox;
  readonly #limiter: RateLimiter;

  constructor(context: CoreContext, outbox: Outbox) {
    this.#context = context;
    this.#outbox = outbox;
    const perS = context.config.limits.indirectPingsPerS;
    this.#limiter = new RateLimiter({ perS, burst: 2 * perS });
  }

  handlePing(message: Ping, from: Address): void {
    const { delegates, ask } = this.#context;
    if (!this.#isForUs(message, from)) return;
    const { ping } = delegates;
    const payload = ping?.ackPayload && ask('ackPayload', undefined, () => ping.ackPayload?.());
    const ack = { type: 'ack', seqNo: message.seqNo, payload } as const;
    this.#outbox.sendWithBroadcasts(replyAddress(message, from), ack);
  }

  /** The answer to a ping on a stream. Undefined if it was meant for another member. */
  answerStreamPing(message: Ping, from: Address): Ack | undefined {
    if (!this.#isForUs(message, from)) return undefined;
    return { type: 'ack', seqNo: message.seqNo, payload: undefined };
  }

  /** Another member got no answer from its target, and asks this one to try. */
  handleIndirectPing(now: number, message: IndirectPing, from: Address): void {
    const { config, metrics, pings, self } = this.#context;
    const host = formatIp(message.target);
    const reason = this.#relayRejectReason(now, message, from);
    if (reason !== undefined || host === undefined) {
      metrics.rejected(reason ?? 'relay_target');
      return;
    }
    const asker = replyAddress(message, from);
    const { seqNo, nack } = message;
    const relayed = pings.add(now + config.probeTimeoutMs, {
      onAck: () =>
        this.#outbox.sendWithBroadcasts(asker, { type: 'ack', seqNo, payload: undefined }),
      onExpire: () => {
        if (nack) this.#outbox.sendWithBroadcasts(asker, { type: 'nack', seqNo });
      },
    });
    const to = { host, port: message.port === 0 ? config.defaultPort : message.port };
    this.#outbox.sendWithBroadcasts(to, pingFrom(self, relayed, message.node));
  }

  /** A ping for the application. Calls `done` with the round trip in milliseconds, undefined if there was no answer. */
  ping(
    now: number,
    to: { readonly name: string; readonly address: Address },
    done: (roundTripMs: number | undefined) => void,
  ): void {
    const { config, pings, self } = this.#context;
    const seqNo = pings.add(now + config.probeTimeoutMs, {
      onAck: (_now, _payload, receivedAt) => done(Math.max(0, receivedAt - now)),
      onExpire: () => done(undefined),
    });
    this.#outbox.sendWithBroadcasts(to.address, pingFrom(self, seqNo, to.name));
  }

  #isForUs({ node }: Ping, from: Address): boolean {
    const { self, metrics, log } = this.#context;
    if (node === '' || node === self.name) return true;
    metrics.rejected('other_name');
    // Logged only as info, because this is routine after a restart at the same address.
    log.info(
      { wanted: node, from: formatAddress(from) },
      'got a ping for a node with another name: this node probably has its old address',
    );
    return false;
  }

  /**
   * Why this member refuses an indirect ping, or undefined if it accepts. A peer could misuse indirect pings to reach
   * or to flood a third party. G-41
   */
  #relayRejectReason(
    now: number,
    message: IndirectPing,
    from: Address,
  ): 'rate_limit' | 'relay_target' | 'pending_limit' | undefined {
    const { config, members, pings } = this.#context;
    const { maxPendingPings, relayToMembersOnly } = config.limits;
    if (pings.size >= maxPendingPings) return 'pending_limit';
    if (!this.#limiter.take(now, formatAddress(from))) return 'rate_limit';
    const isStranger = members.find(message.node) === undefined;
    return relayToMembersOnly && isStranger ? 'relay_target' : undefined;
  }
}

/** Where the sender wants the answer. If it does not say, where the message came from. */
function replyAddress({ sourceAddr, sourcePort }: Ping | IndirectPing, from: Address): Address {
  const host = sourceAddr && formatIp(sourceAddr);
  return host === undefined || sourcePort === 0 ? from : { host, port: sourcePort };
}
