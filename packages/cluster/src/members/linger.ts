/**
 * How long the last members wait before they leave with no one to hand over to. Replacements that start together can meet
 * each other first, and reach the old members a few round trips later.
 */
export const LINGER_MS = 250;
