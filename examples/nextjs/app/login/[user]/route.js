import { logIn } from '../../../lib/session.js';

export async function POST(request, { params }) {
  const client = request.headers.get('x-real-ip');
  const { value, ttlMs } = await globalThis.shop.hits.increment(client, { ttlMs: 60_000 });
  if (value > 5) {
    const headers = { 'Retry-After': String(Math.ceil(ttlMs / 1000)) };
    return new Response('too many requests\n', { status: 429, headers });
  }
  await logIn((await params).user);
  return new Response('welcome\n');
}
