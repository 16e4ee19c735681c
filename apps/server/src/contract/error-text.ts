/** The message of an error, followed by the messages of its causes that it does not contain. */
export function errorText(error: Error): string {
  const texts = [error.message];
  let cause = error.cause;
  for (let depth = 0; cause instanceof Error && depth < 4; depth++) {
    const { message } = cause;
    if (!texts.some((text) => text.includes(message))) texts.push(message);
    cause = cause.cause;
  }
  return texts.join(': ');
}
