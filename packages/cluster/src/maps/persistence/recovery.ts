import type { Parts } from './parts.ts';
import { type Page, PersistError } from './store.ts';

/**
 * Writes the dropped values of a batch again, except those that have expired or whose key has a later write.
 * @throws {PersistError} when they do not fit, and the error of the database
 */
export async function recoverDropped(parts: Parts, batch: string): Promise<void> {
  const { context, database, table, replicator, writer, covers } = parts;
  const { runtime, members } = context;
  const { refused } = table;
  let items = 0;
  for (let cursor: string | undefined = ''; cursor !== undefined;) {
    const after: string = cursor;
    const page: Page = await writer.query(() => database.loadDropped(batch, after));
    for (const { leftMs, ...item } of page.items) {
      if (leftMs <= 0 || (table.get(item.map, item.key)?.stamp ?? 0) > item.stamp) continue;
      // With its old stamp, it would lose to the tombstone, or be dropped again.
      const stamp = Math.max(item.stamp + 1, Math.floor(members.writeClock.read()));
      const entry = table.merge({ ...item, stamp, endsAt: runtime.clock.now() + leftMs });
      if (entry === undefined) continue;
      replicator.push(entry);
      if (covers(entry.map)) writer.queue.add(entry);
      items += 1;
    }
    await writer.flush();
    cursor = page.next;
  }
  if (table.refused > refused)
    throw new PersistError(
      'the items of persist.recoverDropped do not fit the memory; raise the heap limit',
    );
  // Otherwise an option that stays set would undo later deletes.
  await writer.query(() => database.deleteDropped(batch));
  if (items > 0) runtime.log.info({ batch, items }, 'recovered dropped map items');
  else
    runtime.log.warn(
      { batch },
      'persist.recoverDropped has found nothing to recover in this store',
    );
}
