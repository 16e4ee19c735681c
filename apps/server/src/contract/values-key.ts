/** The key of the store that holds all JSON values. */
export const VALUES_KEY = 'ml/values';
export const EPHEMERAL_KEY = 'ml/ephemeral';

/** The keys under which the store keeps its own data, and the one under which `kv export` writes the counters. */
export const OWN_KEYS: readonly string[] = [
  VALUES_KEY,
  EPHEMERAL_KEY,
  'ml/counter-resets',
  'ml/counters',
];

/** The values in one `POST /api/v1/kv`, which is one turn of the node's event loop. */
export const MAX_BATCH_VALUES = 250;
