import { type Random, seededRandom } from '@ml/runtime';
import { encodeUtf8 } from '@ml/wire';
import { md5 } from '@ml/wire/internal';
import type { RingDesc } from '../model/desc.ts';
import { TOKEN_SPACE, Tokens } from '../model/tokens.ts';

/** Chooses the tokens of an instance. As `TokenGenerator` in dskit. */
export interface TokenGenerator {
  /** Returns at most `count` tokens, none of which is in `taken`. */
  generate(count: number, taken: TakenTokens): Tokens;
  /** Whether {@link checkCanJoin} may make the instance wait. */
  readonly waitsForOthers: boolean;
  /** @throws {CannotJoinError} when another instance must take its tokens first */
  checkCanJoin(ring: RingDesc): void;
}

/** Tokens that instances already hold. */
export interface TakenTokens {
  has(token: number): boolean;
}

/** Random tokens. As the random generator of dskit. */
export function randomTokenGenerator(random: Random): TokenGenerator {
  return {
    waitsForOthers: false,
    checkCanJoin: () => {},
    generate: (count, taken) => {
      const drawn = new Set<number>();
      while (drawn.size < count) {
        const token = random.int(TOKEN_SPACE);
        if (!taken.has(token)) drawn.add(token);
      }
      return Tokens.of(drawn);
    },
  };
}

/** The first free tokens of a sequence that depends on the id alone, so that a restarted instance gets its keys back. R-94 */
export function derivedTokenGenerator(id: string): TokenGenerator {
  return {
    waitsForOthers: false,
    checkCanJoin: () => {},
    generate: (count, taken) => {
      const hash = md5(encodeUtf8(id));
      const seed = new DataView(hash.buffer, hash.byteOffset).getBigUint64(0);
      return randomTokenGenerator(seededRandom(seed)).generate(count, taken);
    },
  };
}

/** All tokens of a ring. */
export function takenIn(ring: RingDesc): TakenTokens {
  const { tokens } = ring.tokenIndex;
  const all = Tokens.normalised(tokens);
  return { has: (token) => all.has(token) };
}
