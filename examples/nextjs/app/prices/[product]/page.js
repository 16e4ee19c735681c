import { setTimeout as delay } from 'node:timers/promises';
import { unstable_cache } from 'next/cache';

/** Stands in for a slow database query. */
async function loadPrice(product) {
  console.log(`loads ${product}`);
  await delay(1000);
  return `${product} costs ${product.length}, as of ${new Date().toISOString()}`;
}
const priceOf = unstable_cache(loadPrice, ['price'], { tags: ['prices'] });

/** Each page is rendered at its first request, and then cached. */
export const generateStaticParams = () => [];

export default async function Price({ params }) {
  return <p>{await priceOf((await params).product)}</p>;
}
