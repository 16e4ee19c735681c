import { unstable_cache } from 'next/cache';
import { connection } from 'next/server';
import { load } from '../../lib/source.js';

const cached = unstable_cache(load, [], { tags: ['unstable-cache'] });

export default async function UnstableCache() {
  await connection();
  return <p>{await cached('unstable-cache')}</p>;
}
