import { z } from 'zod';
import { kv } from './member.ts';

// An entry ends with the process that has written it, and a token after a minute.
const services = kv.ephemeral({ prefix: 'services/', schema: z.object({ url: z.string() }) });
const tokens = kv.ephemeral({ prefix: 'tokens/', schema: z.string(), ttlMs: 60_000 });

await services.set(`api/${kv.name}`, { url: `http://${kv.identity.id}:8080` });

export const lookUp = async (service: string): Promise<string[]> =>
  (await services.list(`${service}/`)).map(({ value }) => value.url);
export const issue = (token: string, user: string): Promise<void> => tokens.set(token, user);
export const revoke = (token: string): Promise<boolean> => tokens.delete(token);
export const userOf = (token: string): Promise<string | undefined> => tokens.get(token);
