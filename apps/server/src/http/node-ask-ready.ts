import { get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import { errorCode } from '@ml/runtime';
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
    const answer = await statusOf(url);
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

/**
 * As a kubelet's probe, it does not verify a certificate, which rarely names a pod's IP. It sends no credentials, follows
 * no redirect and reads no body.
 */
function statusOf(url: string): Promise<number | string> {
  if (!URL.canParse(url)) return Promise.resolve('not a valid URL');
  const get = url.startsWith('https:') ? httpsGet : httpGet;
  const signal = AbortSignal.timeout(ANSWER_LIMIT_MS);
  return new Promise((resolve) => {
    get(url, { agent: false, rejectUnauthorized: false, signal }, (answer) => {
      resolve(answer.statusCode ?? 'no status');
      answer.destroy();
    }).on('error', (error) => {
      resolve(
        signal.aborted
          ? `no answer in ${ANSWER_LIMIT_MS / 1000} s`
          : (errorCode(error) ?? 'failed'),
      );
    });
  });
}
