import { revalidateTag } from 'next/cache';

/** Revalidations are shared from both runtimes. */
export const runtime = 'edge';

export function POST() {
  revalidateTag('prices', { expire: 0 });
  return new Response('revalidated\n');
}
