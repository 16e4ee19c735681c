import { withFlagNames } from './flag-names.ts';

/** The message of an error, followed by the messages of its causes that it does not contain. It names flags, not options. */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const texts = [error.message];
  let cause = error.cause;
  for (let depth = 0; cause instanceof Error && depth < 4; depth++) {
    // A failed connect to a name with several addresses has no message of its own.
    const errors: unknown[] = cause instanceof AggregateError ? cause.errors : [];
    const message = (cause.message || errors.map(errorText).join(', ')).trim();
    if (!texts.some((text) => text.includes(message))) texts.push(message);
    cause = cause.cause;
  }
  return withFlagNames(texts.join(': '));
}
