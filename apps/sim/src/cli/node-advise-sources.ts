import { createReadStream } from 'node:fs';
import { decodeFile } from '@ml/config';
import { errorMessage } from '@ml/runtime';
import { errorCode } from '@ml/runtime/internal';
import { SimUsageError } from '../errors.ts';
import { seconds } from '../format.ts';
import type { KnownCluster } from '../studies/advise/known-cluster.ts';
import { observedCluster } from '../studies/advise/observer.ts';
import { productCluster } from '../studies/advise/product-config.ts';
import type { AskObserver } from '../studies/observer-api.ts';
import type { Flags } from './flags.ts';

const MAX_BYTES = 4 * 2 ** 20;
const ANSWER_LIMIT_MS = 15_000;

/** Reads what `--product-config` or `--observer` names. @throws {SimUsageError} */
export async function knownCluster(flags: Flags): Promise<KnownCluster | undefined> {
  const config = flags.text('product-config');
  const observer = flags.text('observer');
  if (config !== undefined && observer !== undefined) {
    throw new SimUsageError('give --product-config or --observer, not both');
  }
  if (config !== undefined) return productCluster(await read('product-config', config));
  return observer === undefined ? undefined : await observedCluster(observerAt(observer));
}

/** Asks the ml-server that `--observer` names. */
export function observerAt(url: string): AskObserver {
  const base = (url.includes('://') ? url : `http://${url}`).replace(/(\/ui)?\/?$/, '');
  return (path) => read('observer', base + path);
}

/** Errors do not repeat the place: it may hold a password. */
async function read(flag: string, place: string): Promise<string> {
  const isUrl = /^https?:\/\//i.test(place);
  if (isUrl && place.includes('@')) {
    throw new SimUsageError(
      `--${flag} takes no user or password: forward the port, or save the configuration to a file`,
    );
  }
  const limit = new AbortController();
  const late = new RangeError(`no complete answer within ${seconds(ANSWER_LIMIT_MS)}`);
  const timer = setTimeout(() => limit.abort(late), ANSWER_LIMIT_MS);
  try {
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of isUrl ? await bodyOf(place, limit.signal) : createReadStream(place)) {
      size += chunk.length;
      if (size > MAX_BYTES) throw new RangeError('it is larger than 4 MiB');
      chunks.push(chunk);
    }
    return decodeFile(Buffer.concat(chunks));
  } catch (error) {
    const cause = error instanceof TypeError ? error.cause : error;
    // A code such as UND_ERR_SOCKET says less than its message, "other side closed".
    const code = errorCode(cause)?.startsWith('UND_') ? undefined : errorCode(cause);
    const reason = code ?? errorMessage(cause ?? error).replaceAll(place, 'it');
    throw new SimUsageError(`cannot read the ${isUrl ? 'URL' : 'file'} of --${flag}: ${reason}`);
  } finally {
    clearTimeout(timer);
  }
}

async function bodyOf(
  url: string,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array> | readonly Uint8Array[]> {
  const answer = await fetch(url, { signal });
  if (answer.ok) return answer.body ?? [];
  await answer.body?.cancel();
  throw new RangeError(`status ${answer.status}`);
}
