import { MlError } from '@ml/runtime';
import * as wire from '@ml/wire';
import { memberFault, wireError } from '../wire/check.ts';
import { DEFAULT_WIRE_LIMITS, type WireLimits } from '../wire/limits.ts';
import type { PushPullRecord } from '../wire/message.ts';

export { lzwEncode, type WireReason } from '@ml/wire';

/**
 * A message is malformed.
 * @deprecated Use `WireError` of `@ml/wire`, whose instances also pass `instanceof` with this class.
 */
export class WireError extends MlError<'ML_GOSSIP_WIRE' | 'ML_WIRE'> {
  readonly reason: wire.WireReason;

  constructor(reason: wire.WireReason, message: string, options?: ErrorOptions) {
    super('ML_GOSSIP_WIRE', message, options);
    this.reason = reason;
  }

  static override [Symbol.hasInstance](value: unknown): boolean {
    return MlError.is(value, 'ML_GOSSIP_WIRE');
  }
}

/** @deprecated Use `lzwDecode` of `@ml/wire`. */
export const lzwDecode: typeof wire.lzwDecode = (...args) => {
  try {
    return wire.lzwDecode(...args);
  } catch (cause) {
    throw cause instanceof wire.WireError
      ? new WireError(cause.reason, cause.message, { cause })
      : cause;
  }
};

/** @deprecated `StreamDecoder` checks the records that it decodes. */
export function checkRecord(
  record: PushPullRecord,
  limits: WireLimits = DEFAULT_WIRE_LIMITS,
): WireError | undefined {
  const error = wireError(memberFault(record.name, record, limits), 'push/pull record');
  return error && new WireError(error.reason, error.message);
}
