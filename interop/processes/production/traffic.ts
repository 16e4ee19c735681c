import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@ml/runtime';

const REQUEST_LIMIT_MS = 30_000;

export interface TrafficOptions {
  /** Users who send one request after another. Default 8. */
  readonly users?: number;
  /** Between two requests of a user. Default 50. */
  readonly pauseMs?: number;
  /** How many of them reuse their connection. Default 0. */
  readonly keepAliveUsers?: number;
  /** Further users, who come once at the start and once at the end. Default 0. */
  readonly idleUsers?: number;
}

interface User {
  readonly agent: Agent | false;
  cookie: string;
  visits: number;
  counted: number;
}

const userWith = (agent: Agent | false): User => ({ agent, cookie: '', visits: 0, counted: 0 });

/** Users of the example service. Each request goes to the next replica, and each user checks both its counts. */
export class Traffic implements AsyncDisposable {
  /** Failed requests, lost sessions and lost counts. */
  readonly faults: string[] = [];
  /** Resolves when the idle users have their sessions. */
  readonly started: Promise<void>;
  requests = 0;
  slowestMs = 0;
  readonly #urls: () => readonly string[];
  readonly #idle: readonly User[];
  readonly #browsing: Promise<unknown>;
  readonly #inFlight = new Set<Promise<unknown>>();
  readonly #stop = new AbortController();

  constructor(urls: () => readonly string[], options: TrafficOptions = {}) {
    const { users = 8, pauseMs = 50, keepAliveUsers = 0, idleUsers = 0 } = options;
    this.#urls = urls;
    this.#idle = Array.from({ length: idleUsers }, () => userWith(false));
    this.started = this.#visitInTurn(this.#idle);
    const browse = async (_: unknown, index: number): Promise<void> => {
      const user = userWith(index < keepAliveUsers && new Agent({ keepAlive: true }));
      while (!this.#stop.signal.aborted) {
        await this.#visit(user);
        await sleep(pauseMs);
      }
      if (user.agent) user.agent.destroy();
    };
    this.#browsing = Promise.all(Array.from({ length: users }, browse));
  }

  /** Waits for the requests that were sent so far, as a load balancer does before a replica is stopped. */
  async settle(): Promise<void> {
    await Promise.allSettled(this.#inFlight);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all([this.#browsing, this.started]);
    await this.#visitInTurn(this.#idle);
  }

  async #visitInTurn(users: readonly User[]): Promise<void> {
    for (const user of users) await this.#visit(user);
  }

  async #visit(user: User): Promise<void> {
    const urls = this.#urls();
    const startedAt = performance.now();
    const fault = (what: string): number => this.faults.push(`${new Date().toISOString()} ${what}`);
    this.requests += 1;
    const request = fetchOnce(urls[this.requests % urls.length] ?? '', user);
    this.#inFlight.add(request);
    try {
      const [{ headers, statusCode }, body] = await request;
      if (statusCode !== 200) throw new RangeError(`status ${statusCode}: ${body}`);
      const cookie = headers['set-cookie']?.[0]?.split(';')[0] ?? user.cookie;
      const counted =
        Number(headers['x-ratelimit-limit']) - Number(headers['x-ratelimit-remaining']);
      const { visits, replica } = JSON.parse(body);
      if (visits !== user.visits + 1) fault(`visit ${visits} follows ${user.visits} at ${replica}`);
      if (counted !== user.counted + 1)
        fault(`count ${counted} follows ${user.counted} at ${replica}`);
      Object.assign(user, { cookie, visits, counted });
    } catch (error) {
      fault(errorMessage(error));
    }
    this.slowestMs = Math.max(this.slowestMs, performance.now() - startedAt);
    this.#inFlight.delete(request);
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

async function fetchOnce(
  url: string,
  { agent, cookie }: User,
): Promise<readonly [IncomingMessage, string]> {
  const signal = AbortSignal.timeout(REQUEST_LIMIT_MS);
  const [response] = await once(get(url, { agent, signal, headers: { cookie } }), 'response');
  return [response, await text(response)];
}
