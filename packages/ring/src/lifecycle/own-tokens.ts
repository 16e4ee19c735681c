import type { Random } from '@ml/runtime';
import { synchronous } from '@ml/runtime';
import type { RingDesc } from '../model/desc.ts';
import { Tokens } from '../model/tokens.ts';
import { type TokenGenerator, takenIn } from './token-generator.ts';

/** Adds new tokens, which nobody in the ring holds, until there are `count`. Surplus tokens are kept. */
export function fillTokens(
  own: Tokens,
  count: number,
  from: { readonly ring: RingDesc; readonly generator: TokenGenerator },
): Tokens {
  const missing = count - own.size;
  if (missing <= 0) return own;
  const taken = takenIn(from.ring);
  const free = { has: (token: number) => own.has(token) || taken.has(token) };
  return own.with(synchronous(from.generator.generate(missing, free), 'tokenGenerator.generate()'));
}

/** Keeps at most `count` tokens, chosen at random. */
export function trimTokens(own: Tokens, count: number, random: Random): Tokens {
  return own.size <= count ? own : Tokens.of(random.shuffle(Array.from(own)).slice(0, count));
}

/** How many tokens of `known` are not in `found`. */
export function countLost(known: Tokens, found: Tokens): number {
  if (known === found || known.equals(found)) return 0;
  let lost = 0;
  for (const token of known) if (!found.has(token)) lost++;
  return lost;
}

/** The tokens of `known` that no other instance of the ring holds. */
export function unclaimed(known: Tokens, ring: RingDesc, id: string): Tokens {
  const others = takenIn(ring.delete(id));
  return known.without(new Set(Array.from(known).filter((token) => others.has(token))));
}
