import { cacheLife, cacheTag } from 'next/cache';
import { connection } from 'next/server';
import { load } from '../../../lib/source.js';

async function cached(name) {
  'use cache';
  cacheLife('days');
  cacheTag(name);
  return await load(name, { cache: 'no-store' });
}

export default async function UseCache({ params }) {
  await connection();
  return <p>{await cached((await params).name)}</p>;
}
