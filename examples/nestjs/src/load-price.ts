import { setTimeout as delay } from 'node:timers/promises';

/** Stands in for a slow database query. */
export async function loadPrice(product: string): Promise<number> {
  console.log(`loads ${product}`);
  await delay(1000);
  return product.length;
}
