import { LimitedLog, MlError, type Runtime } from '@ml/runtime';
import { bodyOf, FRAME, partsOf, valueFrame } from '../connections/frames.ts';
import type { OnLoss } from '../encoding/payload.ts';

/**
 * Warns once for each topic about data that does not arrive whole. Refusing it would break programs that never read that
 * part, such as a handler that returns the result of `Map.set`.
 */
export class DataWarnings {
  readonly #log: LimitedLog;

  constructor(runtime: Runtime) {
    this.#log = new LimitedLog(runtime, { intervalMs: Number.POSITIVE_INFINITY });
  }

  onLoss(topic: string): OnLoss {
    return (loss) =>
      this.#log.warn(
        { topic, loss },
        'a message or answer loses data; send an array or a plain object, or add a toJSON method',
        String(topic),
      );
  }

  /** The value as another member would get it. One that cannot be encoded is passed on as it is, with a warning. */
  copyOf(topic: string, value: unknown): unknown {
    if (value === undefined) return value;
    try {
      return partsOf(bodyOf(valueFrame(FRAME.message, [value], this.onLoss(topic))))[0];
    } catch (err) {
      // The topics of this package rely on the error.
      if (!MlError.is(err, 'ML_CLUSTER_MESSAGE_DATA') || String(topic).startsWith('@ml/'))
        throw err;
      this.#log.warn(
        { topic, err },
        'a message or answer works only within this process: it cannot be sent to another member',
        String(topic),
      );
      return value;
    }
  }
}
