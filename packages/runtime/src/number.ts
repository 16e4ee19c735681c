/**
 * A number that a JavaScript caller may have passed as text, as from an environment variable. Arithmetic would concatenate
 * that.
 * @throws {TypeError} for text that is no number, such as "5s"
 */
export function numberOf(value: number, what: string): number {
  const given: unknown = value;
  if (typeof given !== 'string') return value;
  const number = Number(given);
  if (Number.isNaN(number)) {
    throw new TypeError(`${what} is the string ${JSON.stringify(given)}; pass a number`);
  }
  return number;
}
