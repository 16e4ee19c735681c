export interface OldSettings {
  /** @deprecated Use `defaultPort`. */
  readonly bindPort: number;
  /** @deprecated Use `retransmitFactor`. */
  readonly retransmitMult: number;
  /** @deprecated Use `skipLabelCheck`. */
  readonly skipInboundLabelCheck: boolean;
}

/** Class accessors are the only members that the compiler leaves out of a spread, as JavaScript does with these. */
export declare class HiddenSettings implements OldSettings {
  /** @deprecated Use `defaultPort`. */
  get bindPort(): number;
  /** @deprecated Use `retransmitFactor`. */
  get retransmitMult(): number;
  /** @deprecated Use `skipLabelCheck`. */
  get skipInboundLabelCheck(): boolean;
  /** Never present: tells a preset from settings that use the old names. */
  get isPreset(): true | undefined;
}

interface RenamedSettings {
  readonly defaultPort: number;
  readonly retransmitFactor: number;
  readonly skipLabelCheck: boolean;
}

/** The old names are not enumerable, so a copy has only those that the caller sets. */
export function withOldNames<T extends RenamedSettings>(config: T): T & HiddenSettings {
  return Object.defineProperties(
    { ...config },
    {
      bindPort: { value: config.defaultPort },
      retransmitMult: { value: config.retransmitFactor },
      skipInboundLabelCheck: { value: config.skipLabelCheck },
    },
  ) as T & HiddenSettings;
}
