/** The key of the store that holds all JSON values. */
export const VALUES_KEY = 'ml/values';
