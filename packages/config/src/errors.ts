import { MlError } from '@ml/runtime';

/** One thing that is wrong with a configuration. */
export interface ConfigFault {
  /** Where the value was set. `check`: in code, or the values do not fit together. */
  readonly source: 'flag' | 'yaml' | 'check';
  /** The flag of the option, without its dash, if the fault is about an option. */
  readonly flag?: string | undefined;
  /** The YAML path of the option ("memberlist.gossip_interval"), if it has one, or of an unknown key. */
  readonly yamlPath?: string | undefined;
  /** Place in the YAML text, from 1. */
  readonly line?: number | undefined;
  readonly column?: number | undefined;
  /** The flag or the key in the YAML text, if no option has it. */
  readonly unknownKey?: string | undefined;
  /** The value has a variable such as `${PORT}`, and variables are not replaced. */
  readonly hasVariable?: boolean;
  /** What is wrong, with the name of the option. */
  readonly message: string;
}

/** A configuration is not valid. The message lists all faults. Normal when somebody makes a typing mistake. */
export class ConfigError extends MlError<'ML_CONFIG'> {
  readonly faults: readonly ConfigFault[];

  constructor(faults: readonly ConfigFault[], options?: ErrorOptions) {
    super('ML_CONFIG', faults.map((fault) => fault.message).join('\n'), options);
    this.faults = faults;
  }

  /** Whether the command line is wrong. Programs then exit with code 2. */
  get usage(): boolean {
    return this.faults.some((fault) => fault.source === 'flag');
  }
}
