import { useEffect, useState } from 'preact/hooks';

/**
 * The newest answer of the API, asked for again every `everyMs`; undefined before the first one. `topic` names what is
 * asked for: when it changes, the page asks at once. While the node is silent the last answer stays, and the bar at the
 * top says so.
 */
export function useAnswer<T>(
  topic: string,
  everyMs: number,
  ask: (signal: AbortSignal) => Promise<T>,
): T | undefined {
  const [answer, set] = useState<T | undefined>();
  useEffect(() => {
    const stop = new AbortController();
    const load = async (): Promise<void> => {
      try {
        set(await ask(stop.signal));
      } catch {
        // The bar at the top shows when the node does not respond.
      }
    };
    void load();
    const timer = setInterval(() => void load(), everyMs);
    return () => {
      stop.abort();
      clearInterval(timer);
    };
  }, [topic]);
  return answer;
}
