import { logIn } from '../../../lib/session.js';

export async function POST(request, { params }) {
  // Next.js fills this header in only if it is missing. In production, have your proxy overwrite it.
  const client = request.headers.get('x-forwarded-for');
  const { value, ttlMs } = await globalThis.shop.hits.increment(client, { ttlMs: 60_000 });
  if (value > 5) {
    const headers = { 'Retry-After': String(Math.ceil(ttlMs / 1000)) };
    return new Response('too many requests\n', { status: 429, headers });
  }
  await logIn((await params).user);
  return new Response('welcome\n');
}
