import { readFileSync } from 'node:fs';
import {
  bool,
  ConfigError,
  type ConfigOf,
  decodeFile,
  int,
  loadConfig,
  option,
  type ParsedFlags,
  parseFlags,
  renderHelp,
  type SectionOf,
  section,
} from '@ml/config';
import { joinEntries } from '@ml/dns-discovery';
import { errorMessage, MlError } from '@ml/runtime';
import type { ServerConfig } from '../config/server-config.ts';
import { rootSection } from './root-section.ts';
import { readVerb, unknownCommand, verbList } from './verbs/index.ts';
import type { ParsedVerb } from './verbs/verb.ts';

/** What a command line asks for. */
export type Command =
  | {
      readonly type: 'run';
      readonly config: ServerConfig;
      readonly readAgain: ReadConfig;
      /** Unknown flags, which `-config.ignore-unknown` allows. */
      readonly ignored: readonly string[];
    }
  | { readonly type: 'dev'; readonly dev: DevConfig }
  | { readonly type: 'verb'; readonly verb: ParsedVerb }
  | { readonly type: 'doctor'; readonly doctor: DoctorCall }
  | { readonly type: 'printConfig'; readonly config: ServerConfig }
  | { readonly type: 'help'; readonly text: string }
  | { readonly type: 'version' };

/** Reads the same configuration once more, with what the file holds now. @throws as {@link readCommand} */
export type ReadConfig = () => ServerConfig;

/** The file of `-config.file` cannot be read. `cause` is the error of the system. */
export class ConfigFileError extends MlError<'ML_SERVER_CONFIG_FILE'> {
  constructor(path: string, options: ErrorOptions) {
    const { cause } = options;
    const reason = errorMessage(cause);
    super(
      'ML_SERVER_CONFIG_FILE',
      `cannot read -config.file ${JSON.stringify(path)}: ${reason}`,
      options,
    );
  }
}

/** What `ml-server doctor join` was called with. */
export interface DoctorCall {
  /** The join entries to look at. */
  readonly entries: readonly string[];
  readonly json: boolean;
  /** The configuration of the node that cannot join. */
  readonly config: ServerConfig;
}

/** The flags of `ml-server dev`. */
export interface DevConfig {
  readonly nodes: number;
  readonly httpPort: number;
  readonly help: boolean;
}

const devSection: SectionOf<DevConfig> = section({
  nodes: option(int({ min: 1, max: 32 }), {
    flag: 'nodes',
    yaml: false,
    default: 3,
    help: 'Number of nodes in the local cluster.',
  }),
  httpPort: option(int({ min: 0, max: 65535 }), {
    flag: 'http-port',
    yaml: false,
    default: 4040,
    help: 'Port for the pages of the first node. The other nodes take the next ports. Ports in use are skipped. 0 takes any free ports.',
  }),
  help: option(bool(), {
    flag: 'help',
    yaml: false,
    default: false,
    help: 'Print the flags of dev and exit.',
  }),
});

const USAGE = `Usage:
  ml-server [flags]      run one node
  ml-server dev [flags]  run a local cluster; see ml-server dev -help
  ml-server doctor join  say why a node cannot join; see ml-server doctor -help

Ask a running node:
${verbList()}
Flags:
`;

const DOCTOR_USAGE = `Usage: ml-server doctor join [address…] [--json] [flags of the node]

Says why a node cannot join its cluster, and what to do about it. It asks the
members for their state and does not join them. Run it on the machine of the
node, with the flags or the -config.file of the node:

  ml-server doctor join 10.0.0.1:7946
  ml-server doctor join dnssrv+ml.example.com -memberlist.cluster-label=prod
  ml-server doctor join -config.file=node.yaml

Without an address it looks at those of -memberlist.join. While the node runs,
its port is in use, and nobody can be asked to dial it back.

  --json   Print the cause, the fix and all checks as JSON.
  --help   Print this. For running nodes see ml-server doctor cluster --help.

Exit codes: 0 all is well, 1 a cause was found, 2 wrong command line.
`;

/**
 * Reads a command line, and the configuration file that it names. S-3 S-4
 * @throws {ConfigError} with all faults @throws {ConfigFileError}
 */
export function readCommand(given: readonly string[], env: NodeJS.ProcessEnv): Command {
  const argv = given.map((argument) => {
    // Chats and word processors make one long dash of two.
    const dashed = argument.replace(/^[–—]-?/, '-');
    return /^--?h$/.test(dashed) ? '-help' : dashed;
  });
  if (argv[0] === 'help') argv[0] = '-help';
  if (argv[0] === 'dev') return readDevCommand(argv.slice(1));
  if (argv[0] === 'doctor' && argv[1] !== 'cluster') return readDoctorCommand(argv.slice(1), env);
  const verb = readVerb(argv);
  if (verb !== undefined) {
    return typeof verb === 'string' ? { type: 'help', text: verb } : { type: 'verb', verb };
  }
  const [first = '-'] = argv;
  if (!first.startsWith('-')) throw unknownCommand(first);
  const flags = readFlags(argv);
  const wanted = flags.faults.length === 0 ? informative(flags.texts) : undefined;
  if (wanted !== undefined) return wanted;
  const { program, ...config } = readConfig(flags, env);
  if (program.printConfig) return { type: 'printConfig', config };
  const readAgain = (): ServerConfig => {
    const { program: _, ...again } = readConfig(flags, env);
    return again;
  };
  return { type: 'run', config, readAgain, ignored: flags.ignored };
}

/** Reads the flags of a node. With `-config.ignore-unknown` they can be those of another program. */
function readFlags(argv: readonly string[]): ParsedFlags & { readonly ignored: readonly string[] } {
  const flags = parseFlags(rootSection, argv);
  if (!lastBoolean(flags.texts.get('config.ignore-unknown'))) return { ...flags, ignored: [] };
  return {
    ...flags,
    faults: flags.faults.filter(({ unknownKey }) => unknownKey === undefined),
    ignored: flags.faults.flatMap(({ unknownKey }) => unknownKey ?? []),
  };
}

function readConfig(flags: ParsedFlags, env: NodeJS.ProcessEnv): ConfigOf<typeof rootSection> {
  const path = flags.texts.get('config.file')?.at(-1) ?? '';
  const expand = lastBoolean(flags.texts.get('config.expand-env'));
  // With wrong flags the file is not read: the faults of the flags come first.
  const yaml = path === '' || flags.faults.length > 0 ? '' : readConfigFile(path);
  const ignoreUnknownKeys = lastBoolean(flags.texts.get('config.ignore-unknown'));
  try {
    const from = { argv: flags, yaml, ignoreUnknownKeys };
    return loadConfig(rootSection, { ...from, ...(expand && { env }) });
  } catch (error) {
    throw error instanceof ConfigError ? withHints(error) : error;
  }
}

/** Says which flag helps if a flag or a key is that of another program, or if a value has a variable. */
function withHints(error: ConfigError): ConfigError {
  const hints: string[] = [];
  const unknown = error.faults.find(({ unknownKey }) => unknownKey !== undefined);
  if (unknown !== undefined) {
    const what = unknown.source === 'flag' ? 'If the flags are those' : 'If the file is that';
    hints.push(`${what} of Pyroscope, Mimir, Loki or Tempo, add -config.ignore-unknown.`);
  }
  if (error.faults.some(({ hasVariable }) => hasVariable)) {
    hints.push('To replace variables in the file, add -config.expand-env.');
  }
  const added = hints.map((message) => ({ source: 'yaml', message }) as const);
  return new ConfigError([...error.faults, ...added], { cause: error });
}

/** The command for `-help`, `-help-all` or `-version`. They work with a wrong configuration too. */
function informative(texts: ReadonlyMap<string, readonly string[]>): Command | undefined {
  if (lastBoolean(texts.get('version'))) return { type: 'version' };
  const all = lastBoolean(texts.get('help-all'));
  if (!all && !lastBoolean(texts.get('help'))) return undefined;
  return { type: 'help', text: USAGE + renderHelp(rootSection, { all }) };
}

function readDevCommand(argv: readonly string[]): Command {
  const dev = loadConfig(devSection, { argv });
  if (!dev.help) return { type: 'dev', dev };
  const usage =
    'Usage: ml-server dev [flags]\n\nRuns a local cluster on loopback until Ctrl-C.\n\nFlags:\n';
  return { type: 'help', text: usage + renderHelp(devSection, { all: true }) };
}

/** Addresses come first, then the flags of the node. */
function readDoctorCommand(argv: readonly string[], env: NodeJS.ProcessEnv): Command {
  const [topic, ...rest] = argv.filter((argument) => !/^--?json$/.test(argument));
  if (topic === undefined || argv.some((argument) => /^--?help$/.test(argument))) {
    return { type: 'help', text: DOCTOR_USAGE };
  }
  if (topic !== 'join') throw doctorError(`doctor cannot examine ${JSON.stringify(topic)}`);
  const firstFlag = rest.findIndex((argument) => argument.startsWith('-'));
  const addresses = firstFlag < 0 ? rest : rest.slice(0, firstFlag);
  const { program: _, ...config } = readConfig(readFlags(rest.slice(addresses.length)), env);
  const entries = joinEntries(addresses.length > 0 ? addresses : config.memberlist.joinMembers);
  if (entries.length === 0) throw doctorError('there is no address to join');
  return { type: 'doctor', doctor: { entries, config, json: argv.length > rest.length + 1 } };
}

function doctorError(message: string): ConfigError {
  return new ConfigError([{ source: 'flag', message: `${message}\nSee ml-server doctor --help.` }]);
}

function readConfigFile(path: string): string {
  try {
    return decodeFile(readFileSync(path));
  } catch (cause) {
    throw new ConfigFileError(path, { cause });
  }
}

function lastBoolean(texts: readonly string[] | undefined): boolean {
  const text = texts?.at(-1);
  return text !== undefined && bool().readText(text) === true;
}

/** The exit code for an error: 2 for a wrong command line, 1 for anything else. S-4 */
export function exitCodeOf(error: unknown): 1 | 2 {
  return error instanceof ConfigError && error.usage ? 2 : 1;
}
