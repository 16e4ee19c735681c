import { type ParseArgsConfig, parseArgs } from 'node:util';
import { ConfigError } from '@ml/config';
import { rejoinFlags } from '@ml/config/internal';
import { errorMessage } from '@ml/runtime';
import type { ApiClient } from './api-client.ts';

/** Exit codes of the verbs. */
export const exitCodes = {
  done: 0,
  /** The node refused, or did not answer. */
  failed: 1,
  /** The command line is wrong. */
  usage: 2,
  /** Writes or queries fail, or would fail. */
  keysLost: 3,
  /** The node cannot tell whether they do. */
  unknown: 4,
  /** They work, but an instance is down or missing. */
  degraded: 5,
} as const;

/** Where a verb writes to. */
export interface Terminal {
  write(text: string): void;
  /** Lines that fit on the screen; undefined if it is no screen. */
  readonly rows: number | undefined;
  /** Writes progress, apart from the result. */
  warn(text: string): void;
  /** Aborts when the program is to end. */
  readonly ending?: AbortSignal;
  /** Monotonic milliseconds. */
  now(): number;
  /** Waits. False if the program is to end. */
  wait(ms: number): Promise<boolean>;
}

/** What a verb was called with. */
export interface VerbCall {
  readonly api: ApiClient;
  readonly terminal: Terminal;
  /** The arguments that are no options. */
  readonly args: readonly string[];
  readonly options: VerbOptions;
}

/** An option of a verb. */
interface VerbOption {
  readonly type: 'boolean' | 'string';
  /** What stands for the value in the help. */
  readonly value?: string;
  readonly help: string;
}

const commonOptions = {
  json: { type: 'boolean', help: 'Print what the API answers.' },
  ring: {
    type: 'string',
    value: '<name>',
    help: "The ring, if the command has one. Default: the node's.",
  },
  url: {
    type: 'string',
    value: '<url>',
    help: 'The node. Default: ML_SERVER_URL, or port 4040 here.',
  },
  'token-file': {
    type: 'string',
    value: '<path>',
    help: 'The admin token. Default: ML_SERVER_TOKEN_FILE.',
  },
  help: { type: 'boolean', help: 'Print this.' },
} as const satisfies Readonly<Record<string, VerbOption>>;

const ownOptions = {
  'silent-for': {
    type: 'string',
    value: '<time>',
    help: 'All without a heartbeat for that long, such as 1h.',
  },
  'safe-to-restart': {
    type: 'string',
    value: '<name>',
    help: 'The instance or zone to restart. Required.',
  },
  timeout: {
    type: 'string',
    value: '<time>',
    help: 'How long to wait. Default 10m; 0s asks once.',
  },
  'skip-ready': {
    type: 'boolean',
    help: 'Do not wait until the other instances are ready and in use.',
  },
  'returns-within': {
    type: 'string',
    value: '<time>',
    help: 'How long to wait for an instance that has left.',
  },
  'max-unavailable': {
    type: 'string',
    value: '<n>',
    help: 'Instances or zones that may be down. Default 1.',
  },
  replicas: { type: 'string', value: '<n>', help: 'How many instances the ring must have.' },
  'only-ring': { type: 'boolean', help: 'Ignore the other rings of the product.' },
  force: { type: 'boolean', help: 'Act even if the instance may be alive or the key is used.' },
  ephemeral: { type: 'boolean', help: 'Use the values that end by themselves.' },
  prefix: { type: 'boolean', help: 'Act on all JSON values whose keys start with <key>.' },
  replace: { type: 'boolean', help: 'Delete the values that the file lacks.' },
  'wait-for-replicas': { type: 'boolean', help: 'Wait until every member has the change.' },
  ttl: {
    type: 'string',
    value: '<time>',
    help: 'Set an ephemeral value that lives this long, such as 30s.',
  },
  hash: {
    type: 'string',
    value: '<name>',
    help: "How the key becomes a token. Default: the ring's hash.",
  },
  tenant: { type: 'string', value: '<name>', help: 'The tenant whose key it is.' },
  'shard-size': {
    type: 'string',
    value: '<n>',
    help: 'The shard size override of the tenant.',
  },
} as const satisfies Readonly<Record<string, VerbOption>>;

const allOptions = { ...ownOptions, ...commonOptions };
type OptionName = keyof typeof allOptions;

/** Options of the command line by name. */
type VerbOptions = {
  readonly [K in OptionName]?: (typeof allOptions)[K]['type'] extends 'boolean' ? boolean : string;
};

/** One thing that a running node can be asked for from the command line. */
export interface Verb {
  /** One word or two: `ring owner`. */
  readonly name: string;
  /** Its arguments as the help shows them; empty if it takes none. */
  readonly args: string;
  readonly summary: string;
  /** Lines that explain the arguments. */
  readonly details?: readonly string[];
  /** Options beside the common ones. */
  readonly options?: readonly (keyof typeof ownOptions)[];
  /** Resolves to the exit code. @throws {ApiError} */
  run(call: VerbCall): Promise<number>;
}

/** What a command line asks for. */
export interface ParsedVerb {
  readonly verb: Verb;
  readonly args: readonly string[];
  readonly options: VerbOptions;
}

/** Reads the arguments after the name of a verb. Options may stand anywhere, with one dash or two. @throws {ConfigError} */
export function parseVerb(verb: Verb, argv: readonly string[]): ParsedVerb {
  const names: readonly OptionName[] = [...(verb.options ?? []), ...namesOf(commonOptions)];
  const options: NonNullable<ParseArgsConfig['options']> = Object.fromEntries(
    names.map((name) => [name, { type: allOptions[name].type }]),
  );
  const joined = rejoinFlags(argv);
  // Keys and files can begin with a dot, so beside them a flag counts as split only if there are too many arguments.
  const args = (/key|prefix|file/.test(verb.args) ? argv : joined)
    .map((argument) => argument.replace(/^-(?=[a-z]{2})/, '--'))
    // --prefix is a switch, as in etcdctl, but is just as often written with the prefix as its value.
    .flatMap((one) =>
      one.startsWith('--prefix=') ? ['--prefix', one.slice('--prefix='.length)] : one,
    );
  try {
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const { help } = values;
    const [least, most] = argumentsOf(verb);
    if (positionals.length >= least && positionals.length <= most) {
      return { verb, args: positionals, options: values };
    }
    if (help === true) return { verb, args: [], options: values };
  } catch (error) {
    throw usageError(verb, errorMessage(error));
  }
  if (joined.length < argv.length) return parseVerb(verb, joined);
  throw usageError(verb, `${verb.name} takes ${verb.args || 'no arguments'}`);
}

/** The help of one verb. */
export function verbHelp(verb: Verb): string {
  const lines = [...(verb.options ?? []), ...namesOf(commonOptions)].map((name) => {
    const option: VerbOption = allOptions[name];
    return [`--${name}${option.value ? `=${option.value}` : ''}`, option.help];
  });
  const width = Math.max(20, ...lines.map(([left = '']) => left.length + 1));
  return [
    `Usage: ml-server ${verb.name} ${verb.args}`.trimEnd(),
    '',
    `${verb.summary}.`,
    '',
    ...(verb.details ?? []).map((line) => `  ${line}`),
    ...(verb.details === undefined ? [] : ['']),
    ...lines.map(([left = '', right = '']) => `  ${left.padEnd(width)} ${right}`),
    '',
    'Exit codes: 0 done, 1 refused or no answer, 2 usage error,',
    '3 writes or queries fail or would fail (ring show, plan and wait),',
    '4 the node cannot tell (ring show and wait),',
    '5 an instance is down or missing (ring show and tasks).',
    '',
  ].join('\n');
}

/** How many arguments a verb takes: `<id>` stands for one, `[id]` for one at most, `…` for any number of the last. */
function argumentsOf({ args }: Verb): readonly [least: number, most: number] {
  const words = args.split(' ').filter((word) => word !== '');
  const least = words.filter((word) => word.startsWith('<')).length;
  return [least, args.includes('…') ? Number.POSITIVE_INFINITY : words.length];
}

/** For a command line that a verb cannot use. */
export function usageError({ name }: Verb, message: string): ConfigError {
  const text = `${message}\nSee ml-server ${name} --help.`;
  return new ConfigError([{ source: 'flag', message: text }]);
}

function namesOf<T extends object>(options: T): readonly (keyof T & string)[] {
  return Object.keys(options).filter((name): name is keyof T & string => name in options);
}
