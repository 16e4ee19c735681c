import { assert } from '@ml/runtime';
import { checkOptions, isRecord } from '@ml/runtime/internal';
import * as z from 'zod';
import type { Value } from './value.ts';

/** Who needs an option: `-help` shows only the basic ones. */
export type Category = 'basic' | 'advanced' | 'experimental';

/** The declaration of an option, apart from its type. */
export interface OptionSpec<T> {
  /** The flag without its dash. Empty: only YAML sets the option. */
  readonly flag: string;
  /** The YAML key. Default: the name of the property in snake_case, without `Ms` or `Bytes` at the end. False: none. */
  readonly yaml?: string | false;
  /** A value, or a string as the flag takes it ("30s"). */
  readonly default: T | string;
  /** Shown instead of a default that depends on the machine ("<hostname>"). */
  readonly defaultText?: string;
  /** Default: basic. */
  readonly category?: Category;
  /** One or two sentences for users. */
  readonly help: string;
}

/** One setting of a program. */
export interface Option<out T> {
  readonly kind: 'option';
  readonly value: Value<T>;
  readonly flag: string;
  readonly yaml: string | false | undefined;
  readonly default: T;
  readonly defaultText: string | undefined;
  readonly category: Category;
  readonly help: string;
}

/** A section inside another one. */
export interface Mount<out S> {
  readonly kind: 'mount';
  readonly section: S;
  /** The YAML block of the section. Undefined: its keys are written beside those of the outer section. */
  readonly yaml: string | undefined;
}

/** Options and mounted sections by the name of their property. */
export interface Section {
  readonly [key: string]: Option<unknown> | Mount<Section>;
}

/** The values of a section, as `loadConfig` returns them. */
export type ConfigOf<S> = {
  readonly [K in keyof S]: NonNullable<S[K]> extends Option<infer T>
    ? T
    : NonNullable<S[K]> extends Mount<infer M>
      ? ConfigOf<M>
      : never;
};

/**
 * The section for a type of configuration. Write the type as an interface, then
 * `const gossipSection: SectionOf<GossipConfig> = section({ … })`.
 */
export type SectionOf<C> = {
  readonly [K in keyof C]: [C[K]] extends [Plain]
    ? Option<C[K]>
    : Mount<SectionOf<NonNullable<C[K]>>>;
};

/** A value in a configuration that is no section. */
export type Plain = string | number | boolean | undefined | readonly unknown[];

/** Parts of a configuration. What is missing has its default. */
export type PartialConfig<C> = {
  readonly [K in keyof C]?: [C[K]] extends [Plain]
    ? C[K] | undefined
    : PartialConfig<NonNullable<C[K]>> | undefined;
};

/** Reports a problem with the value of a property. The message follows the name of the option: "is too large". */
export type ReportFault<K extends string> = (key: K, message: string) => void;

const CHECK: unique symbol = Symbol.for('@ml/config/check');

interface Checked {
  readonly [CHECK]?: (config: unknown, report: ReportFault<string>) => void;
}

/** Declares a section. `check` reports values that conflict. It is called when each value is valid by itself. */
export function section<const S extends Section>(
  entries: S,
  check?: (config: ConfigOf<S>, report: ReportFault<keyof S & string>) => void,
): S {
  if (check === undefined) return entries;
  const checked: Checked = {
    [CHECK]: (config, report) => {
      if (isConfigOf(entries, config)) check(config, report);
    },
  };
  return { ...entries, ...checked };
}

/** Declares an option. A default that its type rejects is a programming error. */
export function option<T>(value: Value<T>, spec: OptionSpec<NoInfer<T>>): Option<T> {
  checkOptions('option', spec, {
    flag: true,
    yaml: true,
    default: true,
    defaultText: true,
    category: true,
    help: true,
  });
  const given = spec.default;
  const yaml = typeof given === 'string' ? value.readText(given) : encodeValue(value, given);
  const parsed = value.schema.safeParse(yaml);
  assert(
    parsed.success,
    `the default ${JSON.stringify(given)} of -${spec.flag} is not ${value.expects}`,
  );
  return {
    kind: 'option',
    value,
    flag: spec.flag,
    yaml: spec.yaml,
    default: parsed.data,
    defaultText: spec.defaultText,
    category: spec.category ?? 'basic',
    help: spec.help,
  };
}

/** Nests a section in another one, as the YAML block `yaml` if that is given. */
export function mount<S extends Section>(target: S, at: { readonly yaml?: string } = {}): Mount<S> {
  checkOptions('mount', at, { yaml: true });
  return { kind: 'mount', section: target, yaml: at.yaml };
}

/** An option and its place in a section. */
export interface Leaf {
  readonly option: Option<unknown>;
  /** Names of the properties that lead to it. */
  readonly path: readonly string[];
  /** YAML keys that lead to it; undefined if it can be set only by its flag. */
  readonly yamlPath: readonly string[] | undefined;
}

/** All options of a section and of those mounted in it, in the order of their declaration. */
export function leavesOf(root: Section): readonly Leaf[] {
  const leaves = [...leavesBelow(root, [], [])];
  for (const names of [
    leaves.flatMap(({ option }) => option.flag || []),
    leaves.flatMap(({ yamlPath }) => yamlPath?.join('.') ?? []),
  ]) {
    const seen = new Set<string>();
    for (const name of names) {
      assert(!seen.has(name), `two options are called ${name}`);
      seen.add(name);
    }
  }
  return leaves;
}

function* leavesBelow(
  target: Section,
  path: readonly string[],
  yamlPath: readonly string[],
): Generator<Leaf> {
  for (const [key, entry] of Object.entries(target)) {
    const entryPath = [...path, key];
    if (entry.kind === 'option') {
      const { yaml = yamlName(key) } = entry;
      const entryYamlPath = yaml === false ? undefined : [...yamlPath, yaml];
      yield { option: entry, path: entryPath, yamlPath: entryYamlPath };
    } else {
      const block = entry.yaml === undefined ? yamlPath : [...yamlPath, entry.yaml];
      yield* leavesBelow(entry.section, entryPath, block);
    }
  }
}

/** `gossipIntervalMs` becomes `gossip_interval`. */
function yamlName(key: string): string {
  return key
    .replace(/(?:Ms|Bytes)$/, '')
    .replace(/([a-z0-9])([A-Z])/g, '$1_$2')
    .toLowerCase();
}

/** Runs the checks of a section and of those mounted in it. */
export function runChecks(
  target: Section & Checked,
  config: unknown,
  report: (path: readonly string[], message: string) => void,
): void {
  if (!isRecord(config)) return;
  for (const [key, entry] of Object.entries(target)) {
    if (entry.kind === 'option') continue;
    runChecks(entry.section, config[key], (path, message) => report([key, ...path], message));
  }
  target[CHECK]?.(config, (key, message) => report([key], message));
}

/** Whether `value` has each property of the section, with a valid value. */
export function isConfigOf<S extends Section>(target: S, value: unknown): value is ConfigOf<S> {
  if (!isRecord(value)) return false;
  return Object.entries(target).every(([key, entry]) =>
    entry.kind === 'mount'
      ? isConfigOf(entry.section, value[key])
      : z.safeEncode(entry.value.schema, value[key]).success,
  );
}

/** A value as it is written in YAML. */
export function encodeValue(kind: Value<unknown>, value: unknown): unknown {
  return z.safeEncode(kind.schema, value).data;
}
