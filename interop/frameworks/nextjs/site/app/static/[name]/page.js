import { notFound, redirect } from 'next/navigation';
import { loadTagged } from '../../../lib/source.js';

export const generateStaticParams = () =>
  ['tag', 'path', 'stale', 'late', 'moving'].map((name) => ({ name }));

export default async function Static({ params }) {
  const value = await loadTagged((await params).name);
  if (value === 'moving 1') notFound();
  if (value === 'moving 2') redirect('/');
  return <p>{value}</p>;
}
