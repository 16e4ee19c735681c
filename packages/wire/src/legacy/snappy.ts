import { MlError } from '@ml/runtime';
import { WireError } from '../errors.ts';
import * as current from '../snappy.ts';

export { type SnappyDecodeOptions, snappyEncode } from '../snappy.ts';

/**
 * Snappy data cannot be decoded.
 * @deprecated Use `WireError` of `@ml/wire`.
 */
export class SnappyError extends MlError<'ML_SNAPPY'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_SNAPPY', message, options);
  }
}

/** @deprecated Use `snappyDecode` of `@ml/wire`. */
export const snappyDecode: typeof current.snappyDecode = (bytes, options) => {
  try {
    return current.snappyDecode(bytes, options);
  } catch (cause) {
    throw cause instanceof WireError ? new SnappyError(cause.message, { cause }) : cause;
  }
};
