const pending = new Set<AbortController>();

// On Node 20, fetch misses the close of a connection that ends while its HTTP parser is still being compiled. The request then
// never settles, and with nothing left in the event loop the process would exit with code 13.
process.on('beforeExit', () => {
  for (const request of pending)
    request.abort(new Error('the connection closed without an answer'));
});

/** `fetch` that always settles. The time limit also covers the body. */
export async function fetchWithin(
  limitMs: number,
  url: string | URL,
  init: RequestInit,
): Promise<Response> {
  const request = new AbortController();
  const limit = AbortSignal.timeout(limitMs);
  limit.addEventListener('abort', () => request.abort(limit.reason));
  pending.add(request);
  try {
    return await fetch(url, { ...init, signal: request.signal });
  } finally {
    pending.delete(request);
  }
}
