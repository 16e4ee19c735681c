/** After a wait of this length, the log says what the member waits for. */
export const EXPLAIN_MS = 3000;
