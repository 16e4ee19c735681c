import type { FastifyRequest } from 'fastify';

/** One or more plain segments. Anything else could lead to another host, or out of an attribute. */
const PREFIX = /^(\/[\w~@:%+-][\w.~@:%+-]*)+$/;

/** The path that a reverse proxy has removed from the request, by its `X-Forwarded-Prefix`. Empty if there is none. */
export function prefixOf({ headers }: FastifyRequest): string {
  const prefix = String(headers['x-forwarded-prefix'] ?? '').replace(/\/$/, '');
  return PREFIX.test(prefix) ? prefix : '';
}

/** Puts `root`, which has no slash at its end, before the links and forms of a page. Escaped text holds no quotes. */
export function linkedBelow(root: string, html: string): string {
  return html.replace(/ (href|action)="\//g, (_all, name: string) => ` ${name}="${root}/`);
}
