import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@ml/runtime';

const USERS = 8;
const PAUSE_MS = 50;

/** Users of the example service. Each sends one request after another, each to the next replica, and checks both its counts. */
export class Traffic implements AsyncDisposable {
  /** Failed requests, lost sessions and lost counts. */
  readonly faults: string[] = [];
  requests = 0;
  readonly #urls: () => readonly string[];
  readonly #users: Promise<unknown>;
  readonly #inFlight = new Set<Promise<unknown>>();
  readonly #stop = new AbortController();

  constructor(urls: () => readonly string[]) {
    this.#urls = urls;
    this.#users = Promise.all(Array.from({ length: USERS }, () => this.#visit()));
  }

  /** Waits for the requests that were sent so far, as a load balancer does before a replica is stopped. */
  async settle(): Promise<void> {
    await Promise.allSettled(this.#inFlight);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#users;
  }

  async #visit(): Promise<void> {
    let cookie = '';
    let last = { visits: 0, counted: 0 };
    while (!this.#stop.signal.aborted) {
      const urls = this.#urls();
      this.requests += 1;
      const request = fetchOnce(urls[this.requests % urls.length] ?? '', cookie);
      this.#inFlight.add(request);
      try {
        const [{ headers, statusCode }, body] = await request;
        if (statusCode !== 200) throw new RangeError(`status ${statusCode}: ${body}`);
        cookie = headers['set-cookie']?.[0]?.split(';')[0] ?? cookie;
        const counted =
          Number(headers['x-ratelimit-limit']) - Number(headers['x-ratelimit-remaining']);
        const { visits } = JSON.parse(body);
        if (visits !== last.visits + 1) this.faults.push(`visit ${visits} follows ${last.visits}`);
        if (counted !== last.counted + 1)
          this.faults.push(`count ${counted} follows ${last.counted}`);
        last = { visits, counted };
      } catch (error) {
        this.faults.push(errorMessage(error));
      }
      this.#inFlight.delete(request);
      await sleep(PAUSE_MS);
    }
  }
}

/** Of the job that is due each second: the seconds between its first and last run in which it did not run exactly once. */
export function wrongRuns(log: string): readonly string[] {
  const runs = [...log.matchAll(/report for (\S+Z)/g)]
    .map(([, due = '']) => Date.parse(due))
    .sort((a, b) => a - b);
  if (runs.length < 2) return ['the job hardly ran'];
  return runs.slice(1).flatMap((due, index) => {
    const gapMs = due - (runs[index] ?? 0);
    return gapMs === 1000
      ? []
      : [`${new Date(due).toISOString()} is ${gapMs} ms after the run before`];
  });
}

async function fetchOnce(url: string, cookie: string): Promise<readonly [IncomingMessage, string]> {
  const [response] = await once(get(url, { agent: false, headers: { cookie } }), 'response');
  return [response, await text(response)];
}
