/** The last argument of the calls of values and counters. */
import { type OptionNames, optionRules } from '@ml/runtime/internal';

export interface Wait {
  readonly signal?: AbortSignal | undefined;
}

export interface WriteOptions extends Wait {
  /**
   * Resolves only when the write is in this member's values file. If the save fails, the call rejects with a
   * `ValuesFileError`, but the write is not undone. Default false: it is saved within a second.
   */
  readonly durable?: boolean | undefined;
}

export const WRITE_OPTIONS: OptionNames<WriteOptions> = {
  signal: true,
  durable: optionRules.boolean,
};
