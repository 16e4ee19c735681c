import type * as z from 'zod';
import { SimUsageError } from '../errors.ts';

/** Reads a path below the URL of an ml-server. */
export type AskObserver = (path: string) => Promise<string>;

/** Reads a route below `/api/v1`, about the main ring or a given one. @throws {SimUsageError} */
export type ObserverApi = <T>(schema: z.ZodType<T>, route: string, ring?: string) => Promise<T>;

export function apiOf(get: AskObserver): ObserverApi {
  return async (schema, route, ring = '') => {
    const text = await get(`/api/v1/${route}${ring && `?ring=${encodeURIComponent(ring)}`}`);
    try {
      return schema.parse(JSON.parse(text));
    } catch (_notItsAnswer) {
      throw new SimUsageError(`--observer does not answer /api/v1/${route} as ml-server does`);
    }
  };
}
