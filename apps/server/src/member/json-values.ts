import { type Codec, jsonLww, type LwwMap } from '@ml/kv';

/**
 * The values of `/api/v1/kv` are the items of one map under this key of the store. A deleted item can be written again at
 * once, while a deleted key could not.
 */
export const VALUES_KEY = 'ml/values';

export const valuesCodec: Codec<LwwMap<unknown>> = jsonLww('ml-values');
