import { load } from '../../lib/source.js';

export function getStaticPaths() {
  return { paths: [{ params: { name: 'built' } }], fallback: 'blocking' };
}

export async function getStaticProps({ params: { name } }) {
  if ((await load('outage')) !== 'outage 0') throw new Error('the source is down');
  const value = await load(name);
  if (value.endsWith('3')) return { notFound: true };
  if (value.endsWith('5')) return { redirect: { destination: '/', permanent: false } };
  return { props: { value } };
}

export default function OnDemand({ value }) {
  return <p>{value}</p>;
}
