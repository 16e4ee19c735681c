import { hashKey, type InstanceDesc } from '@ml/ring';

/** Ingesters for each tenant: one in each zone. */
export const SHARD_SIZE = 3;
const CALL_TIMEOUT_MS = 2000;

/** One line of a tenant's log. Entries form a set, so every write is idempotent. */
export interface Entry {
  readonly tenant: string;
  readonly line: string;
}

/** The position of an entry on the ring. */
export function keyOf({ line }: Entry): number {
  return hashKey(line);
}

export async function push(
  to: InstanceDesc,
  entries: readonly Entry[],
  signal: AbortSignal,
): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  await call(to, '/entries', { method: 'POST', headers, body: JSON.stringify(entries), signal });
}

/** The lines of one tenant. Rejects while the ingester may lack some. */
export async function query(
  from: InstanceDesc,
  tenant: string,
  signal: AbortSignal,
): Promise<string[]> {
  return JSON.parse(await call(from, `/lines?${new URLSearchParams({ tenant })}`, { signal }));
}

/** All that an ingester holds. */
export async function pull(from: InstanceDesc, signal: AbortSignal): Promise<Entry[]> {
  return JSON.parse(await call(from, '/entries', { signal }));
}

async function call(
  { id, addr }: InstanceDesc,
  path: string,
  init: RequestInit & { signal: AbortSignal },
): Promise<string> {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(new Error(`${id} timed out`)), CALL_TIMEOUT_MS);
  try {
    const signal = AbortSignal.any([init.signal, timeout.signal]);
    const response = await fetch(`http://${addr}${path}`, { ...init, signal });
    const text = await response.text();
    if (!response.ok) throw new Error(`${id} answered ${response.status}: ${text}`);
    return text;
  } finally {
    clearTimeout(timer);
  }
}
