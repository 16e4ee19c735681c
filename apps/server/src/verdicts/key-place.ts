import { encodeUtf8, fnv1, fnv1a } from '@ml/wire';
import { ProblemError } from '../contract/problem.ts';
import type { KeyHash } from '../contract/schema.ts';

/** How keys are given. */
export interface KeyFormat {
  readonly hash?: KeyHash | undefined;
  readonly tenant?: string | undefined;
}

/** Where a key is on the ring. @throws {ProblemError} */
export function keyPlace(key: string | number, { hash = 'fnv1a-32', tenant }: KeyFormat): number {
  switch (hash) {
    case 'fnv1a-32':
      return fnv1a(encodeUtf8(String(key)));
    case 'fnv1-32':
      return fnv1(encodeUtf8(String(key)));
    case 'tenant-labels':
      if (tenant !== undefined) return fnv1(encodeUtf8(tenant + String(key)));
      throw new ProblemError({
        status: 400,
        title: 'No tenant',
        detail: 'The hash tenant-labels begins with the tenant, and there is none.',
        next: 'Add tenant=<name>, or use another hash.',
      });
    case 'token':
      return placeOf(key);
    default:
      return hash satisfies never;
  }
}

function placeOf(key: string | number): number {
  const isNumber = typeof key === 'number' || /^(\d+|0x[0-9a-f]+)$/i.test(key);
  const place = isNumber ? Number(key) : Number.NaN;
  if (Number.isInteger(place) && place >= 0 && place <= 0xffffffff) return place;
  throw new ProblemError({
    status: 400,
    title: 'Not a place on the ring',
    detail: `The key is ${JSON.stringify(key)}, but with hash=token it must be a whole number from 0 to 4294967295.`,
    next: 'Leave out hash=token to look up a text.',
  });
}
