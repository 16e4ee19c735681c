/** Whether `value` is an object with properties, not an array: `{}` in JSON or YAML. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * A copy without the properties that are undefined. Programs write `{ maxKeys: settings.maxKeys }` without knowing whether
 * there is a value. In `{ ...defaults, ...withoutUndefined(options) }` the default stays then.
 */
export function withoutUndefined<T extends object>(
  options: T,
): T & { [Name in keyof T]: Exclude<T[Name], undefined> } {
  const copy = { ...options };
  for (const name in copy) if (copy[name] === undefined) delete copy[name];
  return copy as ReturnType<typeof withoutUndefined<T>>;
}

/** As `Partial`, but also takes `undefined` under `exactOptionalPropertyTypes`, as in `{ zone: process.env.ZONE }`. */
export type Optional<Settings> = { [Name in keyof Settings]?: Settings[Name] | undefined };
