import { useEffect, useState } from 'preact/hooks';
import type { JsonValue } from '../../src/contract/schema/values.ts';
import { ApiError, adminToken, needsToken, read, urlOf } from './api.ts';
import { readStream } from './stream.ts';
import { readStreamWithToken } from './token-stream.ts';

/** A burst of changes is drawn once. */
const DRAW_MS = 100;

export interface LiveValues {
  /** The JSON of each value, by key; `undefined` until all have arrived. */
  readonly texts: ReadonlyMap<string, string> | undefined;
  /** Why they are not live; empty if they are. */
  readonly problem: string;
  /** Whether the node wants its admin token for them. */
  readonly isLocked: boolean;
}

type Refusal = Omit<LiveValues, 'texts'>;

const LIVE: Refusal = { problem: '', isLocked: false };

/** The plain values of the node, as its event stream reports them. */
export function useValues(): LiveValues {
  const [texts, setTexts] = useState<LiveValues['texts']>();
  const [refusal, complain] = useState(LIVE);
  const token = adminToken.value;
  useEffect(() => {
    const stop = new AbortController();
    let all = new Map<string, string>();
    let isSynced = false;
    let draw: number | undefined;
    const changed = (): void => {
      draw ??= window.setTimeout(() => {
        draw = undefined;
        if (isSynced) setTexts(new Map(all));
      }, DRAW_MS);
    };
    const handlers = {
      // A new stream names no key that was deleted since the last one, so it starts from nothing.
      open: () => {
        all = new Map();
        isSynced = false;
      },
      put: (data: string) => {
        const { key, value }: JsonValue = JSON.parse(data);
        all.set(key, JSON.stringify(value));
        changed();
      },
      delete: (data: string) => {
        all.delete(JSON.parse(data).key);
        changed();
      },
      synced: () => {
        isSynced = true;
        complain(LIVE);
        setTexts(new Map(all));
      },
      error: () => {
        isSynced = false;
        void whyRefused().then((reason) => isSynced || complain(reason));
      },
    };
    (token === '' ? readStream : readStreamWithToken)(urlOf('kv-events'), handlers, stop.signal);
    return () => {
      stop.abort();
      clearTimeout(draw);
    };
  }, [token]);
  return { texts, ...refusal };
}

/** An EventSource does not show the answer, so this asks for a list that is always empty. */
async function whyRefused(): Promise<Refusal> {
  try {
    await read('kv', { prefix: '\n' });
    const problem =
      'The node has refused or ended the stream of changes. It may have too many watchers.';
    return { problem, isLocked: false };
  } catch (error) {
    const problem = error instanceof ApiError ? error.problem.detail : 'The node does not answer.';
    return { problem, isLocked: needsToken(error) };
  }
}
