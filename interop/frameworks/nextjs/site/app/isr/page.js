import { load } from '../../lib/source.js';

export const revalidate = 1;

export default async function Isr() {
  return <p>{await load('isr')}</p>;
}
