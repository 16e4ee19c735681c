/** The key of the store that holds all JSON values. */
export const VALUES_KEY = 'ml/values';

/** The values in one `POST /api/v1/kv`, which is one turn of the node's event loop. */
export const MAX_BATCH_VALUES = 250;
