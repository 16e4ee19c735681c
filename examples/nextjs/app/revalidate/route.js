import { revalidateTag } from 'next/cache';

export function POST() {
  revalidateTag('prices', { expire: 0 });
  return new Response('revalidated\n');
}
