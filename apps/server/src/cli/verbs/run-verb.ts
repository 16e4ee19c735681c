import { accessSync, constants } from 'node:fs';
import { stdout } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { readTokens } from '../../http/token-file.ts';
import { exitIfOutputWaits } from '../exit.ts';
import { skipOptimisingFetch } from '../v8-flags.ts';
import { ApiClient, ApiError } from './api-client.ts';
import { exitCodes, type ParsedVerb, type Terminal } from './verb.ts';

const DEFAULT_URL = 'http://127.0.0.1:4040';
/** Where the manifests and the compose file mount the token of the node at {@link DEFAULT_URL}. */
const DEFAULT_TOKEN_FILE = '/etc/ml-server/token';

/** Asks a running node, and resolves to the exit code. @throws {TokenFileError} */
export async function runVerb({ verb, args, options }: ParsedVerb): Promise<number> {
  skipOptimisingFetch();
  const { ML_SERVER_URL: envUrl, ML_SERVER_TOKEN_FILE: envTokenFile } = process.env;
  const url = options.url ?? envUrl;
  const tokenFile =
    options['token-file'] ?? (envTokenFile || (url === undefined ? ownTokenFile() : undefined));
  const [token] = tokenFile === undefined ? [] : await readTokens(tokenFile);
  const api = new ApiClient({ url: url ?? DEFAULT_URL, token });
  const interrupted = new AbortController();
  process.once('SIGINT', () => interrupted.abort());
  try {
    return await verb.run({ api, args, options, terminal: terminalUntil(interrupted.signal) });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    process.stderr.write(`${error.message}\n`);
    return exitCodes.failed;
  } finally {
    if (interrupted.signal.aborted) exitIfOutputWaits();
    // From here on, Ctrl-C ends the process. Removing the listener would drop a signal that Node has yet to dispatch.
    interrupted.signal.onabort = () => process.kill(process.pid, 'SIGINT');
  }
}

/** Most commands need no token, so a file that is absent or belongs to another user is no error. */
function ownTokenFile(): string | undefined {
  try {
    accessSync(DEFAULT_TOKEN_FILE, constants.R_OK);
    return DEFAULT_TOKEN_FILE;
  } catch (_unreadable) {
    return undefined;
  }
}

function terminalUntil(signal: AbortSignal): Terminal {
  return {
    write: (text) => void stdout.write(text),
    warn: (text) => void process.stderr.write(text),
    ending: signal,
    now: () => performance.now(),
    rows: stdout.isTTY ? stdout.rows : undefined,
    wait: async (ms) => {
      try {
        await sleep(ms, undefined, { signal });
      } catch (error) {
        if (!signal.aborted) throw error;
      }
      return !signal.aborted;
    },
  };
}
