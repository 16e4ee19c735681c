/** Browsers and HTTP clients resolve these in the path of a URL, even if they are escaped. */
export const DOT_KEYS = ['.', '..'] as const;
/** Stands in a path for the key that the parameter `name` gives. */
export const KEY_PLACEHOLDER = '-';

/** The path and query that name a key below a route of the API, such as `kv/flags%2Ftheme?ttl=1h`. */
export function keyPath(
  route: string,
  key: string,
  parameters: Readonly<Record<string, string | undefined>> = {},
): string {
  const name = DOT_KEYS.find((dots) => dots === key);
  const query = Object.entries({ name, ...parameters })
    .flatMap(([one, value]) => (value === undefined ? [] : `${one}=${encodeURIComponent(value)}`))
    .join('&');
  const last = name === undefined ? encodeURIComponent(key.toWellFormed()) : KEY_PLACEHOLDER;
  return `${route}/${last}${query && `?${query}`}`;
}
