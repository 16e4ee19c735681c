import { assert, isRecord } from '@ml/runtime';
// biome-ignore lint/suspicious/noTsIgnore: for the published declarations, where it is an error only without zod
/** @ts-ignore zod is inlined, so its types are `any` for programs that do not install it. */
import * as z from 'zod';
import { put } from '../load.ts';
import * as reference from '../reference.ts';
import * as current from '../section.ts';
import {
  bool,
  bounded,
  int,
  type Range,
  rangeText,
  string,
  stringList,
  type Value,
} from '../value.ts';

/** @deprecated Use the second parameter of `option` in `@ml/config`. */
export interface OptionSpec<T> extends Omit<current.OptionSpec<T>, 'flag'> {
  readonly flag: string | false;
}

/** @deprecated Use the result of `describeOptions` in `@ml/config`. */
export interface OptionDescription extends Omit<reference.OptionDescription, 'flag'> {
  readonly flag: string | undefined;
}

/** @deprecated Use the third parameter of `renderYaml` in `@ml/config`. */
export interface RenderYamlOptions {
  readonly show?: 'all' | 'changed';
}

/** @deprecated Use `option` of `@ml/config`. */
export function option<T>(
  of: Value<T> | z.ZodType<T>,
  spec: OptionSpec<NoInfer<T>>,
): current.Option<T> {
  const value = 'readText' in of ? of : { ...kindOf(of), schema: of };
  return current.option(value, { ...spec, flag: spec.flag || '' });
}

/** @deprecated Use `mount` of `@ml/config`, and declare the section in a function that takes the prefix and defaults. */
export function mount<S extends current.Section>(
  target: S,
  {
    prefix = '',
    defaults,
    ...at
  }: {
    readonly prefix?: string;
    readonly yaml?: string;
    readonly defaults?: current.PartialConfig<current.ConfigOf<S>>;
  } = {},
): current.Mount<S> {
  return current.mount(adjusted(target, prefix, defaults), at);
}

/** @deprecated Pass a value of your own to `option`. */
export function float(range: Range = {}): Value<number> {
  return {
    type: 'float',
    expects: `a number${rangeText(range, String)}`,
    schema: bounded(z.number(), range),
    readText: (text) =>
      /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text) ? Number(text) : text,
  };
}

/** @deprecated Use `{ ...string(), secret: true }`. */
export function secret(): Value<string> {
  return { ...string(), secret: true };
}

/** @deprecated Use `describeOptions` of `@ml/config`. */
export function describe(section: current.Section): readonly OptionDescription[] {
  return reference.describeOptions(section).map((one) => ({ ...one, flag: one.flag || undefined }));
}

/** @deprecated Build a schema from `describeOptions` of `@ml/config`. */
export function jsonSchema(section: current.Section): object {
  const root = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    type: 'object',
    properties: {},
    additionalProperties: false,
  };
  for (const { option: one, yamlPath } of current.leavesOf(section)) {
    if (yamlPath === undefined) continue;
    const path = yamlPath.flatMap((key) => ['properties', key]);
    for (let depth = 2; depth < path.length; depth += 2) {
      put(root, [...path.slice(0, depth), 'type'], 'object');
      put(root, [...path.slice(0, depth), 'additionalProperties'], false);
    }
    const { $schema: _, ...form } = z.toJSONSchema(one.value.schema, { io: 'input' });
    const description = `${one.help} (${one.category})`;
    put(root, path, {
      ...form,
      description,
      default: reference.shownValue(one.value, one.default),
    });
  }
  return root;
}

/** A copy of a section with prefixed flags and other defaults. */
function adjusted<S extends current.Section>(target: S, prefix: string, defaults: unknown): S {
  const entries = Object.entries(target).map(([key, entry]) => {
    const given = isRecord(defaults) ? defaults[key] : undefined;
    if (entry.kind === 'mount')
      return [key, { ...entry, section: adjusted(entry.section, prefix, given) }];
    const value = given ?? entry.default;
    assert(
      z.safeEncode(entry.value.schema, value).success,
      `the default ${JSON.stringify(value)} of ${key} is not ${entry.value.expects}`,
    );
    return [key, { ...entry, flag: entry.flag && prefix + entry.flag, default: value }];
  });
  return { ...target, ...Object.fromEntries(entries) };
}

function kindOf(schema: z.ZodType): Value<unknown> {
  if (schema instanceof z.ZodBoolean) return bool();
  if (schema instanceof z.ZodArray) return stringList();
  if (schema instanceof z.ZodEnum)
    return { ...string(), expects: `one of ${schema.options.join(', ')}` };
  if (schema instanceof z.ZodString) return { ...string(), expects: 'a string of the right form' };
  assert(
    schema instanceof z.ZodNumber,
    `an option cannot be made of a ${schema.def.type} schema: declare a Value`,
  );
  const { minValue: min, maxValue: max } = schema;
  return (schema.isInt ? int : float)({
    ...(min !== null && min > Number.MIN_SAFE_INTEGER && { min }),
    ...(max !== null && max < Number.MAX_SAFE_INTEGER && { max }),
  });
}
