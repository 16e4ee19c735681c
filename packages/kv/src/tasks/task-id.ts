/** A task's id in the messages of a handover has three lines: the ring's key, the name of the call of `runPerKey()`, and the task's key. */
const CALL = /\n([^\n]*)\n/;

export function callOf(id: string): string {
  return CALL.exec(id)?.[1] ?? '';
}

/** The id of the task that another call has for the same key. */
export function withCall(id: string, call: string): string {
  return id.replace(CALL, () => `\n${call}\n`);
}
