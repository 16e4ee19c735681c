import { errorMessage } from '@ml/runtime';
import { MAX_BATCH_VALUES } from '../../contract/values-key.ts';
import { type ApiClient, ApiError } from './api-client.ts';

/** The limit of a request's body. */
const BATCH_BYTES = 1024 * 1024;

/** How the writes of a verb are sent and reported. */
export interface Spread {
  readonly query: { readonly waitForReplicas?: 'true' };
  /** Follows a word such as "Written". */
  readonly words: string;
}

export function spreadOf(options: { readonly 'wait-for-replicas'?: boolean }): Spread {
  return options['wait-for-replicas']
    ? { query: { waitForReplicas: 'true' }, words: 'at all members' }
    : { query: {}, words: 'here, spreading' };
}

/** Posts the entries in batches that a node takes. @param noun names the entries in an error @throws {ApiError} */
export async function postAll(
  api: ApiClient,
  route: string,
  entries: readonly unknown[],
  { noun, query = {} }: { readonly noun: string; readonly query?: Spread['query'] },
): Promise<void> {
  for (let done = 0; done < entries.length;) {
    let batch = entries.slice(done, done + MAX_BATCH_VALUES);
    while (batch.length > 1 && Buffer.byteLength(JSON.stringify(batch)) > BATCH_BYTES)
      batch = batch.slice(0, batch.length / 2);
    await api.post(route, batch, query).catch((cause: unknown) => {
      const why = `${errorMessage(cause)}\nThe command stopped after at least ${done} of ${entries.length} ${noun}. It can be repeated.`;
      throw new ApiError(why, { cause });
    });
    done += batch.length;
  }
}
