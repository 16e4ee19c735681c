import { type FileHandle, readFile, rm } from 'node:fs/promises';
import { errorMessage } from '@ml/runtime';
import { errorCode } from '@ml/runtime/internal';
import { replaceFile, syncObstacle } from '@ml/runtime/internal/node';
import { TokensStoreError } from './errors.ts';
import { formatTokens, parseTokens, type TokensStore } from './tokens-store.ts';

/** Larger files are refused. This size has room for some 5 million tokens. */
const MAX_FILE_BYTES = 64 * 1024 * 1024;

/**
 * Persists tokens in a file, in dskit's format. The file is written as `<path>.tmp` and then renamed, so that a crash
 * cannot corrupt it.
 * @throws {TokensStoreError} when the path is empty, or Node runs with `--permission`
 */
export function tokensFile(path: string): TokensStore {
  if (path === '') throw new TokensStoreError('the path of the tokens file is empty');
  const obstacle = syncObstacle();
  if (obstacle) throw new TokensStoreError(`the tokens file ${path} cannot be saved: ${obstacle}`);
  const failure = (did: string, error: unknown): TokensStoreError =>
    new TokensStoreError(`could not ${did} the tokens file ${path}: ${errorMessage(error)}`, {
      cause: error,
    });
  return {
    load: async () => {
      try {
        const bytes = await readFile(path);
        if (bytes.length > MAX_FILE_BYTES) {
          throw new TokensStoreError(`it is larger than ${MAX_FILE_BYTES} bytes`);
        }
        return parseTokens(bytes.toString('utf8'));
      } catch (error) {
        if (errorCode(error) === 'ENOENT') return undefined;
        throw failure('read', error);
      }
    },
    store: async (tokens) => {
      const write = async (file: FileHandle): Promise<void> => {
        // The file is readable by all users: tokens are not secret, and a Grafana product that runs as another user may
        // share the file.
        await file.chmod(0o644).catch((_noModes: unknown) => {});
        await file.writeFile(formatTokens(tokens));
      };
      try {
        await replaceFile(path, { temporary: `${path}.tmp`, write });
      } catch (error) {
        throw failure('write', error);
      }
    },
    delete: async () => {
      try {
        await rm(path, { force: true });
      } catch (error) {
        throw failure('delete', error);
      }
    },
  };
}
