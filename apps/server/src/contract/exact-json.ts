/** As `JSON.parse()`, but an integer that a double would round stays as `JSON.rawJSON()`, and so is written with all its digits. */
export function parseKeepingDigits<T>(text: string): T {
  // A reviver makes parsing several times slower.
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key, value: unknown, { source = '' }: { source?: string } = {}) =>
    /^-?\d+$/.test(source) && String(value) !== source ? JSON.rawJSON(source) : value,
  );
}
