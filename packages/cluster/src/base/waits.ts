/** A longer wait is explained in the log. */
export const EXPLAIN_MS = 3000;
