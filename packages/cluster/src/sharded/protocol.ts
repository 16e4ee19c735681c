/** The answer to a probe, in a list. Version 1 answers with an empty one. */
export const VERSION = 3;

/** The topics of one store. Its own name is that of the handshake. */
export function topicsOf(
  topic: string,
): Readonly<Record<'status' | 'operations' | 'backup' | 'handover' | 'all' | 'fill', string>> {
  return {
    /** A `Status`, with the sender's `version` and `clearedAt`. */
    status: `@ml/store/status ${topic}`,
    /** Lists of ids and of their `Operation`s. Answer: a `Reply` for each. */
    operations: `@ml/store/operations ${topic}`,
    /** The digest of a view, and entries that their owner has changed. Answer: whether the backup has taken them. */
    backup: `@ml/store/backup ${topic}`,
    /** The same, for entries that the receiver has to hold in that view. */
    handover: `@ml/store/handover ${topic}`,
    /** The digest of a view, and a `StoreOperation`. Answer: a `Reply`. */
    all: `@ml/store/every ${topic}`,
    fill: `${topic}/fill`,
  };
}

/** An answer in a list of one. The empty list is a refusal: ask again. */
export type Reply = readonly [] | readonly [unknown];
export const REFUSED: Reply = [];

/** What every member does with all its entries. */
export type StoreOperation =
  /** `stamp`: the highest one so far. */
  | readonly [type: 'stamp']
  | readonly [type: 'clear', stamp: number]
  /** By the beginning of the ids. `drop` is only for a store without backups. */
  | readonly [type: 'ids' | 'drop', prefix: string];
