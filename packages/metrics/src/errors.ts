import { MlError } from '@ml/runtime';

/**
 * A metric cannot be registered or used as asked: its name is not valid or belongs to a metric of another type or with
 * other labels, or the label values do not match. Nothing was registered or counted. A programming error.
 */
export class MetricError extends MlError<'ML_METRIC'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_METRIC', message, options);
  }
}
