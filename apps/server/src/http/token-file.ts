import { readFile } from 'node:fs/promises';
import { decodeFile } from '@ml/config';
import { errorMessage, MlError } from '@ml/runtime';
import { looksLikePath, readFault } from '@ml/runtime/internal';
import type { ServerConfig } from '../config/server-config.ts';
import { withoutComments } from '../config/token-text.ts';
import type { AccessPolicy } from './guard.ts';

/** The flags that name a file of tokens. */
type TokenFlag = '-server.admin-token-file' | '-server.read-token-file';

/** A file of tokens cannot be read, has no token in it, or has more than 8. */
class TokenFileError extends MlError<'ML_SERVER_ADMIN_TOKEN'> {
  constructor(flag: TokenFlag, path: string | undefined, reason: string, options?: ErrorOptions) {
    const file = path === undefined ? '' : ` ${JSON.stringify(path)}`;
    super('ML_SERVER_ADMIN_TOKEN', `no token in ${flag}${file}: ${reason}`, options);
  }
}

const MAX_TOKENS = 8;
/** A comma separates only tokens of at least this length. In a password it would leave short parts that are easy to guess. */
const MIN_LENGTH_BESIDE_COMMA = 16;

/** Checks the token files of a server once. The returned functions read them anew at each call. @throws {TokenFileError} */
export async function openTokenFiles({
  adminTokenFile,
  readTokenFile,
}: ServerConfig['server']): Promise<Pick<AccessPolicy, 'tokens' | 'readOnlyTokens'>> {
  if (adminTokenFile === '') return {};
  const tokens = () => readTokens(adminTokenFile);
  const ofAdmins = await tokens();
  if (readTokenFile === '') return { tokens };
  const flag = '-server.read-token-file';
  const readOnlyTokens = () => readTokens(readTokenFile, flag);
  if ((await readOnlyTokens()).some((token) => ofAdmins.includes(token))) {
    const reason = 'it lists an admin token, which would allow changes; create a token of its own';
    throw new TokenFileError(flag, readTokenFile, reason);
  }
  return { tokens, readOnlyTokens };
}

/**
 * The tokens in a file, separated by line breaks or commas. A server accepts all, and a client sends the first.
 * @throws {TokenFileError}
 */
export async function readTokens(
  path: string,
  flag: TokenFlag = '-server.admin-token-file',
): Promise<readonly string[]> {
  let text: string;
  try {
    text = decodeFile(await readFile(path));
  } catch (cause) {
    if (looksLikePath(path)) throw new TokenFileError(flag, path, errorMessage(cause), { cause });
    // Neither the value nor the cause, which quotes it: it may be the token itself.
    const reason = `${readFault(cause)}; give the path of a file that holds the token`;
    throw new TokenFileError(flag, undefined, reason);
  }
  const tokens = withoutComments(text).split('\n').flatMap(tokensOfLine);
  if (tokens[0] === '') throw new TokenFileError(flag, path, 'it is empty, or holds only comments');
  if (tokens.some((token) => /\s/.test(token)))
    throw new TokenFileError(
      flag,
      path,
      'there is a space inside; put each token on a line of its own',
    );
  if (tokens.length > MAX_TOKENS)
    throw new TokenFileError(
      flag,
      path,
      `it has ${tokens.length} entries; keep at most ${MAX_TOKENS}`,
    );
  return tokens;
}

function tokensOfLine(line: string): readonly string[] {
  const parts = line.replace(/,$/, '').split(/\s*,\s*/);
  return parts.every(({ length }) => length >= MIN_LENGTH_BESIDE_COMMA) ? parts : [line];
}
