import { unstable_cache } from 'next/cache';
import { load } from '../../lib/source.js';

// The App Router allows no edge route beside 'use cache'. That of `examples/nextjs` revalidates.
export const config = { runtime: 'edge' };

const cached = unstable_cache(load, [], { tags: ['edge'] });

export default async function edge() {
  return new Response(`<p>${await cached('edge')}</p>`);
}
