import { assert, type Random } from '@ml/runtime';
import type { SrvRecord } from './resolver.ts';

/**
 * Sorts SRV records as RFC 2782 says: by priority, and those with the same priority in random order. The larger its
 * weight, the more likely a record comes early. D-14
 */
export function orderSrv(records: readonly SrvRecord[], random: Random): SrvRecord[] {
  const byPriority = new Map<number, SrvRecord[]>();
  for (const record of records) {
    const group = byPriority.get(record.priority);
    if (group === undefined) byPriority.set(record.priority, [record]);
    else group.push(record);
  }
  return [...byPriority.keys()]
    .sort((a, b) => a - b)
    .flatMap((priority) => orderByWeight(byPriority.get(priority) ?? [], random));
}

/**
 * As in RFC 2782, records of weight 0 are put first, where drawing the number 0 selects them. That gives them a small
 * chance to come early.
 */
function orderByWeight(group: readonly SrvRecord[], random: Random): SrvRecord[] {
  const left = random.shuffle(group).sort((a, b) => Math.min(a.weight, 1) - Math.min(b.weight, 1));
  const ordered: SrvRecord[] = [];
  let total = left.reduce((sum, record) => sum + record.weight, 0);
  while (left.length > 0) {
    const drawn = random.int(total + 1);
    let sum = 0;
    const index = left.findIndex((record) => {
      sum += record.weight;
      return sum >= drawn;
    });
    const [record] = left.splice(index, 1);
    assert(record !== undefined, 'a number up to the total weight selects a record');
    total -= record.weight;
    ordered.push(record);
  }
  return ordered;
}
