import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../src/contract/schema/common.ts';
import { adminToken, isNoAnswer, problemIn } from './api.ts';

/** Both are undefined until the first request ends. */
export interface Answer<T> {
  /** It stays while the node is silent, but not once the node refuses. */
  readonly answer?: T | undefined;
  /** Why the last request has failed. */
  readonly problem?: Problem | undefined;
}

/**
 * The newest answer of the API, asked for again every `everyMs`.
 * @param topic names what is asked for. The answer on one topic is never returned for another.
 * @param revision when it changes, the page asks again at once.
 */
export function useAnswer<T>(
  topic: string,
  everyMs: number,
  ask: (signal: AbortSignal) => Promise<T>,
  revision?: unknown,
): Answer<T> {
  const [last, set] = useState<Answer<T> & { readonly topic?: string }>({});
  useEffect(() => {
    const stop = new AbortController();
    let timer: number | undefined;
    const load = async (): Promise<void> => {
      const { answer, problem }: Answer<T> = await ask(stop.signal).then(
        (answer) => ({ answer }),
        (error: unknown) => ({ problem: problemIn(error) }),
      );
      if (stop.signal.aborted) return;
      const keeps = problem !== undefined && isNoAnswer(problem);
      set((old) => ({
        topic,
        problem,
        answer: keeps && old.topic === topic ? old.answer : answer,
      }));
      timer = window.setTimeout(() => void load(), everyMs);
    };
    void load();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [topic, revision, adminToken.value]);
  return last.topic === topic ? last : {};
}
