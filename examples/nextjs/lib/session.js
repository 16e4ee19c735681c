import { randomUUID } from 'node:crypto';
import { cookies } from 'next/headers';

const TTL_MS = 3_600_000;

export async function currentUser() {
  const id = (await cookies()).get('session')?.value;
  return id ? (await globalThis.shop.sessions.get(id))?.user : undefined;
}

export async function logIn(user) {
  const id = randomUUID();
  await globalThis.shop.sessions.set(id, { user }, { ttlMs: TTL_MS, waitForReplicas: true });
  // Under HTTPS, add `secure: true`.
  (await cookies()).set('session', id, { httpOnly: true, sameSite: 'lax', maxAge: TTL_MS / 1000 });
}

export async function logOut() {
  const id = (await cookies()).get('session')?.value;
  if (id) await globalThis.shop.sessions.delete(id, { waitForReplicas: true });
}
