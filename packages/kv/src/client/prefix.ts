import { interruptible } from '@ml/runtime/internal';
import type { KvClient } from './client.ts';

/**
 * A client that prepends `prefix` to every key and removes it from every key that it returns. The prefix should end in
 * `/`. As the prefix client in dskit.
 */
export function withKeyPrefix<T>(client: KvClient<T>, prefix: string): KvClient<T> {
  if (prefix === '') return client;
  const withoutPrefix = (key: string): string => key.slice(prefix.length);
  return {
    behindMs: client.behindMs,
    get: (key) => client.get(prefix + key),
    list: async (inner) => (await client.list(prefix + inner)).map(withoutPrefix),
    delete: (key) => client.delete(prefix + key),
    cas: (key, update, options) => client.cas(prefix + key, update, options),
    watchKey: (key, options) => client.watchKey(prefix + key, options),
    watchPrefix: (inner, given) =>
      interruptible(given, async function* (options) {
        for await (const { key, value } of client.watchPrefix(prefix + inner, options)) {
          yield { key: withoutPrefix(key), value };
        }
      }),
  };
}
