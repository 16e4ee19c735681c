import { createReadStream } from 'node:fs';
import { decodeFile } from '@ml/config';
import { errorCode, errorMessage } from '@ml/runtime';
import { SimUsageError } from '../errors.ts';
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
  try {
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of isUrl ? await bodyOf(place) : createReadStream(place)) {
      size += chunk.length;
      if (size > MAX_BYTES) throw new RangeError('it is larger than 4 MiB');
      chunks.push(chunk);
    }
    return decodeFile(Buffer.concat(chunks));
  } catch (error) {
    const cause = error instanceof TypeError ? error.cause : error;
    const reason =
      error instanceof RangeError
        ? error.message
        : (errorCode(cause) ?? errorMessage(cause ?? error).replaceAll(place, 'it'));
    throw new SimUsageError(`cannot read the ${isUrl ? 'URL' : 'file'} of --${flag}: ${reason}`);
  }
}

async function bodyOf(url: string): Promise<AsyncIterable<Uint8Array> | readonly Uint8Array[]> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(ANSWER_LIMIT_MS) });
  if (answer.ok) return answer.body ?? [];
  await answer.body?.cancel();
  throw new RangeError(`status ${answer.status}`);
}
