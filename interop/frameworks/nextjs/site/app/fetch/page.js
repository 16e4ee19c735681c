import { connection } from 'next/server';
import { loadTagged } from '../../lib/source.js';

export default async function Fetch() {
  await connection();
  return <p>{await loadTagged('fetch')}</p>;
}
