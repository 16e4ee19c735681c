import { MlError, warnUnknownOptions } from '@ml/runtime';
import * as wire from '@ml/wire';
import { memberFault, wireError } from '../wire/check.ts';
import { type CompressionAlgorithm, wrap } from '../wire/compress.ts';
import { DEFAULT_WIRE_LIMITS, type WireLimits } from '../wire/limits.ts';
import type { PushPullRecord, StreamMessage } from '../wire/message.ts';
import * as stream from '../wire/stream.ts';

export { lzwEncode, type WireReason } from '@ml/wire';

/** @deprecated Use `WireError` of `@ml/wire`, whose instances also pass `instanceof` with this class. */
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

/** Options of {@link encodeStreamMessage}. */
export interface EncodeStreamOptions {
  /** Compress, if that makes the message shorter. */
  readonly compress: boolean;
  /** Default `lzw`. */
  readonly algorithm?: CompressionAlgorithm | undefined;
  /** With `compress`: even if it does not. @deprecated Leave it out: peers accept both forms. */
  readonly alwaysCompress?: boolean;
}

/** Encodes one message for a stream. There is no delimiter: the receiver finds the end by parsing. */
export function encodeStreamMessage(
  message: StreamMessage,
  options: EncodeStreamOptions,
): Uint8Array {
  warnUnknownOptions('encodeStreamMessage', options, {
    compress: true,
    algorithm: true,
    alwaysCompress: true,
  });
  if (!options.compress || !options.alwaysCompress)
    return stream.encodeStreamMessage(message, options);
  const plain = stream.encodeStreamMessage(message, { compress: false });
  const { algorithm } = options;
  return wrap(algorithm === 'snappy' ? wire.snappyEncode(plain) : wire.lzwEncode(plain), algorithm);
}
