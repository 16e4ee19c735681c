import type { PushPull } from '../wire/index.ts';

/**
 * Lets a member recognise a push/pull with itself, whichever address led to it. The protocol does not name an answer's
 * sender. So a member that gets a request resembling one of its own pending requests marks its answer, by listing
 * itself twice. If the request was a peer's after all, no harm is done: merging a record is idempotent. G-90
 */
export class OwnRequests {
  readonly #inFlight = new Set<{ readonly request: PushPull }>();

  /** The request is in flight until the result is disposed. */
  add(request: PushPull): Disposable {
    const entry = { request };
    this.#inFlight.add(entry);
    return { [Symbol.dispose]: () => void this.#inFlight.delete(entry) };
  }

  resembles({ records, userState }: PushPull): boolean {
    return [...this.#inFlight].some(
      ({ request }) =>
        request.userState.length === userState.length &&
        request.records.length === records.length &&
        request.records.every(({ name }, at) => name === records[at]?.name),
    );
  }
}

/** Marks an answer as coming from the member `sender`, by repeating that member's record at the end. */
export function markSender(answer: PushPull, sender: string): PushPull {
  const own = answer.records.filter(({ name }) => name === sender);
  return { ...answer, records: [...answer.records, ...own] };
}

/** The name of the member that has marked this answer. */
export function senderOf({ records }: PushPull): string | undefined {
  const last = records.at(-1)?.name;
  return records.findIndex(({ name }) => name === last) < records.length - 1 ? last : undefined;
}

/** The answer without its mark, so that a merge delegate sees each member once. */
export function unmarked(answer: PushPull): PushPull {
  return senderOf(answer) === undefined
    ? answer
    : { ...answer, records: answer.records.slice(0, -1) };
}
