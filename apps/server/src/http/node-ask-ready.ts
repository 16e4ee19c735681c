import { probeUrl } from '../member/node-health-probe.ts';
import type { AskReady } from '../watch/pod-watch.ts';

const ANSWER_LIMIT_MS = 2000;
/** Requests in flight. At the time limit, 1,000 silent instances take 8 s. */
const MAX_OPEN = 256;

/** Asks `/ready` over HTTP. Callers that ask for one URL at the same time share a request, which bounds the load. */
export function nodeAskReady(): AskReady {
  const pending = new Map<string, Promise<number | string>>();
  const waiting: (() => void)[] = [];
  let open = 0;
  const ask: AskReady = async (url) => {
    if (open < MAX_OPEN) open++;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    const answer = await probeUrl(url, ANSWER_LIMIT_MS);
    pending.delete(url);
    const next = waiting.shift();
    if (next === undefined) open--;
    else next();
    return answer;
  };
  return (url) => {
    const answer = pending.get(url) ?? ask(url);
    pending.set(url, answer);
    return answer;
  };
}
