import { MlError } from '@ml/runtime';
import { redactSecrets } from '@ml/runtime/internal';

/** One problem with a configuration. */
export interface ConfigFault {
  /** Where the value was set. `check`: in code, or the values conflict. */
  readonly source: 'flag' | 'yaml' | 'check';
  /** The flag of the option, without its dash, if the fault is about an option. */
  readonly flag?: string | undefined;
  /** The YAML path of the option ("memberlist.gossip_interval"), if it has one, or of an unknown key. */
  readonly yamlPath?: string | undefined;
  /** Line in the YAML text, from 1. */
  readonly line?: number | undefined;
  readonly column?: number | undefined;
  /** The flag or the key in the YAML text, if no option has it. */
  readonly unknownKey?: string | undefined;
  /** The value has a variable such as `${PORT}`, and variables are not expanded. */
  readonly hasVariable?: boolean;
  /** What is wrong, with the name of the option. */
  readonly message: string;
}

/** A configuration is invalid. The message lists all problems. Expected after a typo. */
export class ConfigError extends MlError<'ML_CONFIG'> {
  readonly faults: readonly ConfigFault[];

  constructor(faults: readonly ConfigFault[], options?: ErrorOptions) {
    const shown = faults.map((fault) => ({ ...fault, message: redactSecrets(fault.message) }));
    super('ML_CONFIG', shown.map((fault) => fault.message).join('\n'), options);
    this.faults = shown;
  }

  /** Whether the command line is wrong. Programs then exit with code 2. */
  get usage(): boolean {
    return this.faults.some((fault) => fault.source === 'flag');
  }
}
