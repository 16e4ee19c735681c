import { isEqual } from './equal.ts';

/**
 * How far from its index an array element is searched for in the stored array. Without a limit, a write would take
 * quadratic time.
 */
const MAX_SHIFT = 16;

/**
 * A schema's output, plus the fields that the schema stripped although the write only repeats them from the stored value.
 * A newer version of the program wrote those, and a read-modify-write on an old replica must not erase them. Fields that
 * the caller adds or changes stay stripped.
 * @param stored gives the stored value; called only if the schema has stripped something
 */
export function withUnknownFields<T>(output: T, input: unknown, stored: () => unknown): T {
  let read: { readonly value: unknown } | undefined;
  const storedOnce = (): unknown => {
    read ??= { value: stored() };
    return read.value;
  };
  // Cast: further fields do not change the type.
  return restored(output, input, storedOnce) as T;
}

/** Whether {@link withUnknownFields} needs the stored value. */
export function hasUnknownFields(output: unknown, input: unknown): boolean {
  let isNeeded = false;
  restored(output, input, () => {
    isNeeded = true;
  });
  return isNeeded;
}

/**
 * The path of a string or number that a write repeats from the stored value, and that the schema has changed. Most likely
 * a read-modify-write has converted it twice. It can also be a new input that equals the old output, so we only warn.
 */
export function reconvertedPath(
  output: unknown,
  input: unknown,
  stored: () => unknown,
): string | undefined {
  if (Object.is(output, input) || typeof output !== typeof input) return undefined;
  if (typeof input !== 'object') return input === stored() ? '' : undefined;
  if (!(Array.isArray(output) || isPlain(output))) return undefined;
  for (const [name, part] of Object.entries(output)) {
    const path = reconvertedPath(part, Object(input)[name], () => Object(stored())[name]);
    if (path !== undefined) return `.${name}${path}`;
  }
  return undefined;
}

function restored(output: unknown, input: unknown, stored: () => unknown): unknown {
  if (output === input) return output;
  if (Array.isArray(output) && Array.isArray(input)) {
    if (output.length !== input.length) return output;
    return output.map((part, at) => {
      let before: unknown;
      const storedPart = (): unknown => {
        before ??= storedElement(stored(), input[at], at);
        return before;
      };
      // The schema may have sorted the array, and then a field would land in another element.
      return isSubset(part, input[at]) ? restored(part, input[at], storedPart) : part;
    });
  }
  if (!isPlain(output) || !isPlain(input)) return output;
  const storedField = (name: string): unknown => Object(stored())[name];
  const known = Object.entries(output).map(([name, part]) => [
    name,
    restored(part, input[name], () => storedField(name)),
  ]);
  const unknown = Object.entries(input).filter(
    ([name, part]) =>
      !Object.hasOwn(output, name) &&
      Object.hasOwn(Object(stored()), name) &&
      isEqual(part, storedField(name)),
  );
  return Object.fromEntries([...known, ...unknown]);
}

/** The stored element that `element` was read as: an equal one, which may have moved, or else the one in its place. */
function storedElement(stored: unknown, element: unknown, at: number): unknown {
  if (!Array.isArray(stored)) return undefined;
  const near = stored.slice(Math.max(0, at - MAX_SHIFT), at + MAX_SHIFT + 1);
  return isEqual(stored[at], element) || near.some((other) => isEqual(other, element))
    ? element
    : stored[at];
}

/** Whether `whole` is `part`, apart from further fields at any depth. */
function isSubset(part: unknown, whole: unknown): boolean {
  const areAlike = Array.isArray(part) ? Array.isArray(whole) : isPlain(part) && isPlain(whole);
  if (!areAlike) return isEqual(part, whole);
  return Object.entries(Object(part)).every(([name, field]) =>
    isSubset(field, Object(whole)[name]),
  );
}

/** Tests the depth of the prototype chain, because under Jest plain objects come from another realm. */
function isPlain(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
