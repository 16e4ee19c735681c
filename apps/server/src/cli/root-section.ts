import { bool, mount, option, type SectionOf, section, string } from '@ml/config';
import { type ServerConfig, serverSection } from '../config/server-config.ts';

/** Flags of the program itself. They are not part of the configuration, and not in YAML. */
interface ProgramConfig {
  readonly configFile: string;
  readonly configExpandEnv: boolean;
  readonly configIgnoreUnknown: boolean;
  readonly help: boolean;
  readonly helpAll: boolean;
  readonly version: boolean;
  readonly printConfig: boolean;
}

const programSection: SectionOf<ProgramConfig> = section({
  configFile: option(string(), {
    flag: 'config.file',
    yaml: false,
    default: '',
    help: 'YAML file to read options from. Flags win over it.',
  }),
  configExpandEnv: option(bool(), {
    flag: 'config.expand-env',
    yaml: false,
    default: false,
    help: 'Replace environment variables in the configuration file: $VAR in braces, or with a fallback after :- in the braces.',
  }),
  configIgnoreUnknown: option(bool(), {
    flag: 'config.ignore-unknown',
    yaml: false,
    default: false,
    help: 'Ignore unknown flags, and unknown keys in the configuration file. So both can be those of Pyroscope, Mimir, Loki or Tempo. See with -print.config what is used.',
  }),
  help: option(bool(), {
    flag: 'help',
    yaml: false,
    default: false,
    help: 'Print the basic flags and exit.',
  }),
  helpAll: option(bool(), {
    flag: 'help-all',
    yaml: false,
    default: false,
    help: 'Print all flags, with the advanced and experimental ones, and exit.',
  }),
  version: option(bool(), {
    flag: 'version',
    yaml: false,
    default: false,
    help: 'Print the version and exit.',
  }),
  printConfig: option(bool(), {
    flag: 'print.config',
    yaml: false,
    default: false,
    help: 'Print the resulting configuration as YAML, with secrets hidden, and exit.',
  }),
});

interface RootConfig extends ServerConfig {
  readonly program: ProgramConfig;
}

/** Every flag of `ml-server`. */
export const rootSection: SectionOf<RootConfig> = section({
  program: mount(programSection),
  ...serverSection,
});
