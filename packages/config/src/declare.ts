// Declares sections without loading zod, so that a package root can export one. The functions mirror those of `@ml/config`.
import { assert } from '@ml/runtime';
import type * as sections from './section.ts';
import type * as values from './value.ts';

export type { SectionOf } from './section.ts';

type Library = typeof values & Pick<typeof sections, 'option'>;
type LazyValue<T> = (library: Library) => values.Value<T>;

let loaded: Library | undefined;

/** @internal Called by `@ml/config` when it loads. */
export function provide(library: Library): void {
  loaded = library;
}

/** Declares an option. Its schema is built, and its default checked, on first use. */
export function option<T>(
  value: LazyValue<T>,
  spec: sections.OptionSpec<NoInfer<T>>,
): sections.Option<T> {
  const { flag, yaml, defaultText, category = 'basic', help } = spec;
  let built: sections.Option<T> | undefined;
  const build = (): sections.Option<T> => {
    assert(loaded !== undefined, `import @ml/config before reading the schema of -${flag}`);
    built ??= loaded.option(value(loaded), spec);
    return built;
  };
  return {
    kind: 'option',
    flag,
    yaml,
    defaultText,
    category,
    help,
    get value() {
      return build().value;
    },
    get default() {
      // Only a string given for another type, such as "30s", needs the schema.
      return typeof spec.default === 'string' && value !== anyString
        ? build().default
        : (spec.default as T);
    },
  };
}

/** Declares a section. `check` reports values that conflict. */
export const section: typeof sections.section = (entries, check) =>
  check === undefined ? entries : { ...entries, [Symbol.for('@ml/config/check')]: check };

/** Nests a section in another one. */
export const mount: typeof sections.mount = (target, at) => ({
  kind: 'mount',
  section: target,
  yaml: at?.yaml,
});

const anyString: LazyValue<string> = (library) => library.string();

/** Any string. */
export function string(): LazyValue<string> {
  return anyString;
}

/** True or false. */
export function bool(): LazyValue<boolean> {
  return (library) => library.bool();
}

/** An integer. */
export function int(range?: values.Range): LazyValue<number> {
  return (library) => library.int(range);
}

/** A number of bytes. */
export function bytes(range?: values.Range): LazyValue<number> {
  return (library) => library.bytes(range);
}

/** A duration in milliseconds. */
export function durationMs(range?: values.Range): LazyValue<number> {
  return (library) => library.durationMs(range);
}

/** One of these words. */
export function oneOf<const W extends string>(...words: readonly [W, ...W[]]): LazyValue<W> {
  return (library) => library.oneOf(...words);
}

/** A list of strings. */
export function stringList(options?: {
  readonly splitCommas?: boolean;
}): LazyValue<readonly string[]> {
  return (library) => library.stringList(options);
}
