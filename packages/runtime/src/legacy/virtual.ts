import { MlError } from '../errors.ts';

/** @deprecated Never thrown: virtual time waits for promise continuations after every event. */
export class PlainEventError extends MlError<'ML_PLAIN_EVENT'> {
  constructor(nowMs: number, options?: ErrorOptions) {
    super(
      'ML_PLAIN_EVENT',
      `a plain event at ${nowMs} ms left promise continuations behind`,
      options,
    );
  }
}
