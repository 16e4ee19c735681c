import { isRecord } from '@ml/runtime/internal';
import { isUint32, Tokens } from '../model/tokens.ts';
import { TokensStoreError } from './errors.ts';

/** Persists an instance's tokens across restarts, in a file for example. */
export interface TokensStore {
  /**
   * Returns the stored tokens; `undefined` when there are none.
   * @throws {TokensStoreError} when they cannot be read
   */
  load(): Promise<Tokens | undefined>;
  /** @throws {TokensStoreError} */
  store(tokens: Tokens): Promise<void>;
  /** Deletes the stored tokens, if there are any. @throws {TokensStoreError} */
  delete(): Promise<void>;
}

/** Keeps tokens in memory, in the format of a tokens file. For tests and simulations. */
export function memoryTokensStore(
  text?: string,
): TokensStore & { readonly text: string | undefined } {
  let stored = text;
  return {
    get text() {
      return stored;
    },
    load: async () => (stored === undefined ? undefined : parseTokens(stored)),
    store: async (tokens) => {
      stored = formatTokens(tokens);
    },
    delete: async () => {
      stored = undefined;
    },
  };
}

/** Serialises tokens as dskit does: `{"tokens":[1,5]}`. R-19 */
export function formatTokens(tokens: Tokens): string {
  return JSON.stringify({ tokens: Array.from(tokens) });
}

/**
 * Parses a tokens file, as leniently as dskit does. R-19
 * @throws {TokensStoreError} when it is malformed
 */
export function parseTokens(text: string): Tokens {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    throw new TokensStoreError('the tokens are not JSON', { cause: error });
  }
  if (!isRecord(parsed)) {
    throw new TokensStoreError('the tokens are not a JSON object with a list "tokens"');
  }
  const list: unknown = Object.entries(parsed).findLast(
    ([key]) => key.toLowerCase() === 'tokens',
  )?.[1];
  if (list === undefined || list === null) return Tokens.none;
  if (!Array.isArray(list)) throw new TokensStoreError('"tokens" is not a list');
  return Tokens.of(
    list.map((token: unknown) => {
      if (isUint32(token)) return token;
      throw new TokensStoreError(
        `token ${JSON.stringify(token)} is not an integer from 0 to 4294967295`,
      );
    }),
  );
}
