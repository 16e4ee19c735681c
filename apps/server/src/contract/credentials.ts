/** A URL without its user and password. */
export interface SplitUrl {
  readonly url: string;
  /** The `Authorization` header for them, if there were any. */
  readonly basicAuth: string | undefined;
}

const SCHEME = /^[a-z][a-z0-9+.-]*:\/\//i;
/** A host, perhaps with a port, and then a path: any `@` belongs to that path. */
const HOST_FIRST = /^([^:@/]+|(\[[^\]]+\]|localhost|\d+(\.\d+){3}):\d+)\//;

/**
 * Takes `user:password@` out of a URL as it was typed. The password may hold `/`, `?`, `#`, `@` or a stray `%`, for which
 * a URL parser would take a part of it for the host.
 */
export function splitCredentials(given: string): SplitUrl {
  const [scheme = ''] = SCHEME.exec(given) ?? [];
  const rest = given.slice(scheme.length);
  const at = rest.lastIndexOf('@');
  if (at < 0 || HOST_FIRST.test(rest)) return { url: given, basicAuth: undefined };
  const typed = rest.slice(0, at);
  const login = percentDecoded(typed.includes(':') ? typed : `${typed}:`);
  return {
    url: scheme + rest.slice(at + 1),
    basicAuth: `Basic ${Buffer.from(login).toString('base64')}`,
  };
}

/** A URL or path for a message: without credentials, and without a query, which may hold a token. */
export function redacted(given: string): string {
  const [scheme = ''] = SCHEME.exec(given) ?? [];
  const rest = given.slice(scheme.length);
  const at = rest.lastIndexOf('@');
  // In a file name, an @ with no colon before it hides no password.
  const isLogin = at >= 0 && (scheme !== '' || rest.slice(0, at).includes(':'));
  const shown = isLogin ? rest.slice(at + 1) : rest;
  return scheme === '' ? shown : scheme + shown.replace(/\?.*/s, '?…');
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch (_strayPercentSign) {
    return text;
  }
}
