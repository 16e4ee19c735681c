import type { Runtime } from '@ml/runtime';
import type { MemberlistConfig } from '@ml/server/internal/flags';
import type { Address, Transport } from '@ml/transport';

/**
 * dskit sends each packet with one of a few writers, which all destinations share. A destination that drops packets
 * holds its writer for the dial timeout, so packets to healthy members are lost too. T-23
 * @param dialMs how long a connection to a host takes to open or to be refused.
 */
export function withWriterPool(
  inner: Transport,
  config: MemberlistConfig,
  { clock, timers }: Pick<Runtime, 'clock' | 'timers'>,
  dialMs: (host: string) => number,
): Transport {
  const { maxConcurrentWrites, acquireWriterTimeoutMs, packetDialTimeoutMs } = config;
  /** When each busy writer is free again, in ascending order. */
  let busyUntil: number[] = [];
  const sendPacket = (to: Address, bytes: Uint8Array): void => {
    const now = clock.now();
    busyUntil = busyUntil.filter((until) => until > now);
    const isFull = busyUntil.length >= Math.max(1, maxConcurrentWrites);
    const waitMs = isFull ? (busyUntil[0] ?? now) - now : 0;
    if (waitMs > acquireWriterTimeoutMs) return;
    if (isFull) busyUntil.shift();
    const holdMs = Math.min(dialMs(to.host), packetDialTimeoutMs || SYSTEM_DIAL_LIMIT_MS);
    busyUntil.push(now + waitMs + holdMs);
    busyUntil.sort((a, b) => a - b);
    if (isFull) timers.after(waitMs, () => inner.sendPacket(to, bytes));
    else inner.sendPacket(to, bytes);
  };
  return {
    advertised: inner.advertised,
    advertisedIp: inner.advertisedIp,
    maxPacketBytes: inner.maxPacketBytes,
    listen: (handler) => inner.listen(handler),
    dial: (to, options) => inner.dial(to, options),
    sendPacket,
    [Symbol.asyncDispose]: async () => await inner[Symbol.asyncDispose](),
  };
}

/** When Linux gives up a connection. */
const SYSTEM_DIAL_LIMIT_MS = 127_000;
