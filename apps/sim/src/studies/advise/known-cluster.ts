import type { Conditions } from './conditions.ts';
import type { SettingValues } from './knobs.ts';

/** What a configuration or an observer says about a real cluster. Flags fill in the rest, and win. */
export interface KnownCluster {
  readonly conditions: Partial<Conditions>;
  readonly settings: Partial<SettingValues>;
  /** What the reader should know about these values. */
  readonly notes: readonly string[];
}
