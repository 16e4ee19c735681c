import { stdout } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { readAdminToken } from '../../http/admin-token.ts';
import { exitIfOutputWaits } from '../exit.ts';
import { skipOptimisingFetch } from '../v8-flags.ts';
import { ApiClient, ApiError } from './api-client.ts';
import { exitCodes, type ParsedVerb, type Terminal } from './verb.ts';

const DEFAULT_URL = 'http://127.0.0.1:4040';

/** Asks a running node, and resolves to the exit code. @throws {AdminTokenError} */
export async function runVerb({ verb, args, options }: ParsedVerb): Promise<number> {
  skipOptimisingFetch();
  const { ML_SERVER_URL: fromEnv } = process.env;
  const tokenFile = options['token-file'];
  const api = new ApiClient({
    url: options.url ?? fromEnv ?? DEFAULT_URL,
    token: tokenFile === undefined ? undefined : await readAdminToken(tokenFile),
  });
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

function terminalUntil(signal: AbortSignal): Terminal {
  return {
    write: (text) => void stdout.write(text),
    warn: (text) => void process.stderr.write(text),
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
