import type { ProductName } from '@ml/server/internal';
import type { Conditions } from './conditions.ts';
import type { SettingValues } from './knobs.ts';

/** The highest and the latest value of a series, in milliseconds, and the time that the series covers. */
export interface MeasuredAge {
  readonly peakMs: number;
  readonly latestMs: number;
  readonly overMs: number;
}

/** What a configuration or an observer says about a real cluster. Flags fill in the rest, and win. */
export interface KnownCluster {
  readonly product?: ProductName | undefined;
  /** The flags that its pods have, without their dashes. Undefined if they are not known. */
  readonly flags?: ReadonlySet<string> | undefined;
  readonly conditions: Partial<Conditions>;
  readonly settings: Partial<SettingValues>;
  /** The age of the oldest heartbeat in the main ring, as an observer has measured it. */
  readonly measured?: MeasuredAge | undefined;
  /** What the reader should know about these values. */
  readonly notes: readonly string[];
}
