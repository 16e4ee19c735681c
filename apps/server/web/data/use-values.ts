import { useEffect, useState } from 'preact/hooks';
import type { JsonValue } from '../../src/contract/schema/values.ts';
import { ApiError, read, urlOf } from './api.ts';
import { readStream } from './stream.ts';

/** A burst of changes is drawn once. */
const DRAW_MS = 100;

export interface LiveValues {
  /** The JSON of each value, by key; `undefined` until all have arrived. */
  readonly texts: ReadonlyMap<string, string> | undefined;
  /** Why they are not live; empty if they are. */
  readonly problem: string;
}

/** The plain values of the node, as its event stream reports them. */
export function useValues(): LiveValues {
  const [texts, setTexts] = useState<LiveValues['texts']>();
  const [problem, complain] = useState('');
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
        complain('');
        setTexts(new Map(all));
      },
      error: () => {
        isSynced = false;
        void whyRefused().then((reason) => isSynced || complain(reason));
      },
    };
    readStream(urlOf('kv-events'), handlers, stop.signal);
    return () => {
      stop.abort();
      clearTimeout(draw);
    };
  }, []);
  return { texts, problem };
}

/** An EventSource does not show the answer, so this asks for a list that is always empty. */
async function whyRefused(): Promise<string> {
  try {
    await read('kv', { prefix: '\n' });
    return 'The node has refused or ended the stream of changes. It may have too many watchers.';
  } catch (error) {
    return error instanceof ApiError ? error.problem.detail : 'The node does not answer.';
  }
}
