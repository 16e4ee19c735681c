/** Where the pollers get their items from, and where the items go. */

/** The ids of a feed's items after the given one, in ascending order. */
export async function fetchItems(url: string, after: number): Promise<readonly number[]> {
  const response = await fetch(`${url}?after=${after}`, { signal: AbortSignal.timeout(5000) });
  if (!response.ok) throw new RangeError(`${url} answers ${response.status}`);
  return (await response.text()).split('\n').filter(Boolean).map(Number);
}

export function deliver(feed: string, item: number): Promise<void> {
  return Promise.resolve(console.log(feed, item));
}
