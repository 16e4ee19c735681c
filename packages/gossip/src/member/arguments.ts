import type { Logger } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import type { SpreadOptions } from '../api.ts';
import { PERSISTENT_PROTOCOL_MIN } from '../core/identity.ts';
import type { WaitLimits } from '../driver/driver.ts';
import type { Member } from '../events.ts';
import { DEFAULT_WIRE_LIMITS } from '../wire/limits.ts';

/** As -memberlist.leave-timeout in dskit. */
const SPREAD_TIMEOUT_MS = 20_000;

/** How long `leave` and `updateMeta` wait. */
export function waitOf({ timeoutMs, signal }: Partial<SpreadOptions>): WaitLimits {
  return { timeoutMs: timeoutMs ?? (signal ? 0 : SPREAD_TIMEOUT_MS), signal };
}

/** @throws {TypeError} if `to` is not a member, such as its name or the result of looking up an unknown one */
export function checkRecipient(where: string, to: unknown): void {
  if (isRecord(to) && isRecord(to['address'])) return;
  const given = typeof to === 'string' ? `the string ${JSON.stringify(to)}` : 'not a member';
  throw new TypeError(
    `${where}: the recipient is ${given}; pass one from members() or member(name)`,
  );
}

/**
 * Checks the size of a reliable message, because receivers silently drop one that is too large. Throws if the receiver
 * is known to run this package, which it signals with `PERSISTENT_PROTOCOL_MIN`. For other receivers it only warns,
 * since older Go members have no limit.
 */
export function checkReliableSize(to: Partial<Member>, { length }: Uint8Array, log: Logger): void {
  const limit = DEFAULT_WIRE_LIMITS.maxUserBytes;
  if (length <= limit) return;
  if (to.protocol?.pMin === PERSISTENT_PROTOCOL_MIN)
    throw new RangeError(
      `sendReliable: the message has ${length} bytes, and the limit is ${limit}; split it`,
    );
  log.warn(
    { to: to.name, bytes: length, limit },
    'most members drop a message of this size: split it',
  );
}
