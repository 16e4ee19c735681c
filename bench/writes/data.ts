import { randomBytes } from 'node:crypto';
import { sized } from '../lib/quick.ts';

export const VALUES: number = sized(10_000, 100);

export function keyOf(at: number): string {
  return `tenants/${at % 97}/settings-${at}`;
}

export function randomKey(): string {
  return keyOf(Math.floor(Math.random() * VALUES));
}

const TOKENS = Array.from({ length: 997 }, () => randomBytes(54).toString('hex'));

/** About 200 bytes of JSON, half of which do not compress. */
export function valueAt(revision: number): { readonly revision: number } {
  const limits = { rate: revision % 1000, burst: 50 };
  const token = TOKENS[revision % TOKENS.length];
  return Object.assign({ revision }, { enabled: revision % 3 > 0, plan: 'team', limits, token });
}
