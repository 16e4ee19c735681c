import { load } from '../../lib/source.js';

export function getStaticPaths() {
  return { paths: ['found', 'missing'].map((name) => ({ params: { name } })), fallback: false };
}

export async function getStaticProps({ params: { name } }) {
  const value = await load(name);
  if (value === 'found 4') throw new Error('the source is down');
  return value === 'missing 0' ? { notFound: true } : { props: { value } };
}

export default function PagesRouter({ value }) {
  return <p>{value}</p>;
}
