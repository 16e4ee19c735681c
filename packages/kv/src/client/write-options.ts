/** The last argument of the calls of values and counters. */
import { type OptionNames, optionRules } from '@ml/runtime/internal';

/** Options of a call that may wait. */
export interface Wait {
  readonly signal?: AbortSignal | undefined;
}

/** Options of a write to a value or a counter. */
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

/** Options of `set()`, `setDefault()` and `delete()` of values. */
export interface ValueWriteOptions extends WriteOptions {
  /**
   * Resolves only when every other member that holds values has the write, has stopped or has been declared dead. That
   * is no quorum: a member that has declared all others dead waits for nobody. Default false.
   */
  readonly waitForReplicas?: boolean | undefined;
  /**
   * The timeout of `waitForReplicas`; 0: none. The call then rejects with a `TimeoutError`, but the write is not undone.
   * Default 10 s.
   */
  readonly timeoutMs?: number | undefined;
}

export const VALUE_WRITE_OPTIONS: OptionNames<ValueWriteOptions> = {
  ...WRITE_OPTIONS,
  waitForReplicas: optionRules.boolean,
  timeoutMs: optionRules.atLeast(0, 'a number of milliseconds, 0 or more'),
};

/** An option of a plain value's `set()` that only this package can name. */
export const DATED_BY: unique symbol = Symbol('datedBy');

export interface DatedWriteOptions extends WriteOptions {
  /** Chooses the write's timestamp, in place of the time now. It may also skip the write, or repeat it later. */
  readonly [DATED_BY]?: (write: (unixMs: number) => Promise<void>) => Promise<void>;
}
