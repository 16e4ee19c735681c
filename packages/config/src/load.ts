import { assert } from '@ml/runtime';
import { checkOptions, isRecord } from '@ml/runtime/internal';
import { ConfigError, type ConfigFault } from './errors.ts';
import { type Environment, expandEnv } from './expand-env.ts';
import { type ParsedFlags, readFlags } from './flags.ts';
import {
  type ConfigOf,
  encodeValue,
  isConfigOf,
  type Leaf,
  leavesOf,
  type PartialConfig,
  runChecks,
  type Section,
} from './section.ts';
import { HIDDEN_SECRET } from './value.ts';
import { readYaml, type YamlValue } from './yaml.ts';

/** Where a configuration comes from. */
export interface ConfigSources {
  /** The command line without the name of the program, or the result of {@link parseFlags}. */
  readonly argv?: readonly string[] | ParsedFlags;
  /** The text of the configuration file. */
  readonly yaml?: string | undefined;
  /** Expands variables in the YAML text, see `expandEnv`. By default they are errors. */
  readonly env?: Environment | undefined;
  /** Ignore keys of the YAML text that no option has. Default false: they are errors. */
  readonly ignoreUnknownKeys?: boolean;
  /** Called with each key that `ignoreUnknownKeys` skips. */
  readonly onIgnoredKey?: (fault: ConfigFault) => void;
  /** Accept arguments after the flags. Default false. */
  readonly allowPositional?: boolean;
}

/**
 * Loads a configuration. Flags win over YAML, and YAML over defaults. A repeated flag of a list adds to the list in the
 * YAML text; for other flags the last one wins.
 * @throws {ConfigError} with everything that is wrong
 */
export function loadConfig<S extends Section>(section: S, from: ConfigSources = {}): ConfigOf<S> {
  checkOptions('loadConfig', from, {
    argv: true,
    yaml: true,
    env: true,
    ignoreUnknownKeys: true,
    onIgnoredKey: true,
    allowPositional: true,
  });
  const leaves = leavesOf(section);
  const { argv = [] } = from;
  const flags =
    typeof argv === 'object' && 'texts' in argv
      ? argv
      : readFlags(section, argv, { takesPositional: from.allowPositional === true });
  const faults: ConfigFault[] = [...flags.faults];
  if (flags.positional.length > 0 && from.allowPositional !== true) {
    faults.push(positionalFault(flags.positional));
  }

  const expanded = from.env && from.yaml !== undefined ? expandEnv(from.yaml, from.env) : undefined;
  const yaml = readYaml(leaves, expanded?.text ?? from.yaml ?? '');
  const yamlFaults = yaml.faults.filter(
    ({ unknownKey }) => unknownKey === undefined || from.ignoreUnknownKeys !== true,
  );
  faults.push(...(expanded?.faults ?? []), ...yamlFaults);
  if (from.ignoreUnknownKeys === true) {
    for (const fault of yaml.faults) if (fault.unknownKey !== undefined) from.onIgnoredKey?.(fault);
  }

  const values = new Map<Leaf, unknown>();
  for (const leaf of leaves) {
    const { option } = leaf;
    const inYaml = yaml.values.get(leaf);
    const value =
      inYaml === undefined
        ? option.default
        : fromYaml(leaf, inYaml, expanded !== undefined, faults);
    const texts = flags.texts.get(option.flag);
    values.set(leaf, texts === undefined ? value : fromFlag(leaf, texts, value, faults));
  }
  // Flags come first, then the file from top to bottom.
  faults.sort((a, b) => (a.line ?? 0) - (b.line ?? 0));
  return finish(section, values, faults);
}

/**
 * Validates a configuration that is given in code, and fills in the defaults.
 * @throws {ConfigError} for wrong values and unknown properties
 */
export function resolveConfig<S extends Section>(
  section: S,
  given: PartialConfig<ConfigOf<S>> = {},
): ConfigOf<S> {
  const faults: ConfigFault[] = [...unknownProperties(section, given, [])];
  const values = new Map<Leaf, unknown>();
  for (const leaf of leavesOf(section)) {
    const { value: kind, default: fallback } = leaf.option;
    const value = propertyAt(given, leaf.path) ?? fallback;
    values.set(leaf, value);
    const isValid = kind.schema.safeParse(encodeValue(kind, value)).success;
    if (!isValid) faults.push(valueFault('check', leaf, leaf.path.join('.'), value));
  }
  return finish(section, values, faults);
}

/** The defaults of a section. */
export function defaultsOf<S extends Section>(section: S): ConfigOf<S> {
  return nest(section, new Map(leavesOf(section).map((leaf) => [leaf, leaf.option.default])));
}

/** The value at a path of property names. */
export function propertyAt(config: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>((at, key) => (isRecord(at) ? at[key] : undefined), config);
}

/** Makes the configuration and runs the checks of its sections. */
function finish<S extends Section>(
  section: S,
  values: ReadonlyMap<Leaf, unknown>,
  faults: readonly ConfigFault[],
): ConfigOf<S> {
  if (faults.length > 0) throw new ConfigError(faults);
  const config = nest(section, values);
  const leaves = new Map([...values.keys()].map((leaf) => [leaf.path.join('.'), leaf]));
  const misfits: ConfigFault[] = [];
  runChecks(section, config, (path, message) => {
    const leaf = leaves.get(path.join('.'));
    const name = leaf === undefined ? path.join('.') : nameOf(leaf);
    const place = { flag: leaf?.option.flag || undefined, yamlPath: leaf?.yamlPath?.join('.') };
    misfits.push({ source: 'check', ...place, message: `${name} ${message}` });
  });
  if (misfits.length > 0) throw new ConfigError(misfits);
  return config;
}

function nest<S extends Section>(section: S, values: ReadonlyMap<Leaf, unknown>): ConfigOf<S> {
  const config: Record<string, unknown> = {};
  for (const [leaf, value] of values) put(config, leaf.path, value);
  assert(isConfigOf(section, config), 'a configuration does not have the shape of its section');
  return config;
}

/** Sets the value at a path of names. Objects that are missing on the way are made. */
export function put(
  target: Record<string, unknown>,
  path: readonly string[],
  value: unknown,
): void {
  const [key, ...rest] = path;
  assert(key !== undefined, 'an option has no name');
  if (rest.length === 0) {
    target[key] = value;
    return;
  }
  const known = target[key];
  const nested: Record<string, unknown> = isRecord(known) ? { ...known } : {};
  target[key] = nested;
  put(nested, rest, value);
}

function fromYaml(
  leaf: Leaf,
  { value, line, column }: YamlValue,
  isExpanded: boolean,
  faults: ConfigFault[],
): unknown {
  const { schema, readText, expects } = leaf.option.value;
  // A number may be in quotes, as a variable often is.
  const parsed = schema.safeParse(typeof value === 'string' ? readText(value) : value);
  const texts = [value].flat().filter((one) => typeof one === 'string');
  const hasVariable = !isExpanded && texts.some((text) => /\$\{[A-Za-z_]/.test(text));
  let wrong = parsed.success ? undefined : `which is not ${expects}`;
  if (texts.some((text) => /^[“”„‘’]/.test(text)))
    wrong = 'which needs straight quotes (") or none';
  if (hasVariable) wrong = 'but variables are not replaced';
  if (wrong === undefined) return parsed.data;
  const where = `line ${line}, column ${column}: ${nameOf(leaf)}`;
  faults.push({ ...valueFault('yaml', leaf, where, value, wrong), line, column, hasVariable });
  return leaf.option.default;
}

/** The value of a flag that was given. `inYaml` is the value without it. */
function fromFlag(
  leaf: Leaf,
  texts: readonly string[],
  inYaml: unknown,
  faults: ConfigFault[],
): unknown {
  const { value: kind } = leaf.option;
  const values = texts.map((text) => {
    const parsed = kind.schema.safeParse(kind.readText(text));
    if (!parsed.success) faults.push(valueFault('flag', leaf, nameOf(leaf), text));
    return parsed.data;
  });
  return kind.list === true ? [inYaml, ...values].flat() : values.at(-1);
}

function valueFault(
  source: ConfigFault['source'],
  { option, yamlPath }: Leaf,
  name: string,
  value: unknown,
  wrong: string = `which is not ${option.value.expects}`,
): ConfigFault {
  return {
    source,
    flag: option.flag || undefined,
    yamlPath: yamlPath?.join('.'),
    message: `${name} is ${option.value.secret === true ? HIDDEN_SECRET : shown(value)}, ${wrong}`,
  };
}

/** A value for a message. It can be anything, such as a list that contains itself. */
function shown(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch (_notJson) {
    return String(value);
  }
}

/** `-memberlist.gossip-interval (memberlist.gossip_interval)`. */
function nameOf({ option, yamlPath }: Leaf): string {
  if (option.flag === '') return yamlPath?.join('.') ?? '';
  return `-${option.flag}${yamlPath === undefined ? '' : ` (${yamlPath.join('.')})`}`;
}

function positionalFault([first = '']: readonly string[]): ConfigFault {
  const hint = /^(true|false)$/.test(first)
    ? ` A boolean flag takes its value after an equals sign: -name=${first}.`
    : ' Flags after it were not read.';
  return { source: 'flag', message: `unexpected argument "${first}".${hint}` };
}

function* unknownProperties(
  section: Section,
  given: unknown,
  path: readonly string[],
): Generator<ConfigFault> {
  if (given === undefined) return;
  if (!isRecord(given)) {
    yield { source: 'check', message: `${path.join('.')} is not an object` };
    return;
  }
  for (const [key, value] of Object.entries(given)) {
    const entry = section[key];
    const name = [...path, key];
    if (entry === undefined) {
      yield { source: 'check', message: `there is no option ${name.join('.')}` };
    } else if (entry.kind === 'mount') {
      yield* unknownProperties(entry.section, value, name);
    }
  }
}
