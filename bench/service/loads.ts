import { setTimeout as sleep } from 'node:timers/promises';
import { sized } from '../lib/quick.ts';
import type { Service } from './service.ts';

export const BUSY_USERS: number = sized(256, 32);
/** So many take over 10 s for their turns, after which a read moves the expiry of a session. */
export const RESTED_USERS: number = sized(12_000, 64);
export const BLOCK: Readonly<Record<'ms' | 'roundMs' | 'requestsPerSecond', number>> = sized(
  { ms: 1000, roundMs: 2000, requestsPerSecond: 400 },
  { ms: 50, roundMs: 200, requestsPerSecond: 50 },
);

export interface Load {
  readonly path: '/read' | '/write';
  readonly clients: number;
  readonly users: number;
}

/** Gives each of the first users a session. */
export async function logIn(service: Service, users: number): Promise<void> {
  let next = 0;
  const client = async (): Promise<void> => {
    while (next < users) await service.call('/write', next++);
  };
  await Promise.all(Array.from({ length: 32 }, client));
}

/** Returns a function that runs one round, and gives its requests a second. No user has two requests under way. */
export function closedLoop(service: Service, load: Load): (ms: number) => Promise<number> {
  const { path, clients, users } = load;
  const nextUsers = Array.from({ length: clients }, (_, at) => at);
  return async (ms) => {
    const from = performance.now();
    let done = 0;
    const client = async (user: number, at: number): Promise<void> => {
      for (let next = user; done === 0 || performance.now() < from + ms; done += 1) {
        await service.call(path, next);
        next = (next + clients) % users;
        nextUsers[at] = next;
      }
    };
    await Promise.all(nextUsers.map(client));
    return (done * 1000) / (performance.now() - from);
  };
}

/** The p99 of writes at a fixed rate to the other replicas, in a round in which the last one blocks its event loop. */
export async function p99BesideBlock(service: Service): Promise<number> {
  const from = performance.now();
  const block = sleep(BLOCK.roundMs / 4).then(() => service.ask(-1, { blockMs: BLOCK.ms }));
  const requests: Promise<number>[] = [];
  const timed = async (user: number): Promise<number> => {
    const startedAt = performance.now();
    await service.call('/write', user, service.replicas - 1);
    return performance.now() - startedAt;
  };
  for (let ms = 0; ms < BLOCK.roundMs || requests.length === 0; ms = performance.now() - from) {
    while (requests.length < (ms * BLOCK.requestsPerSecond) / 1000)
      requests.push(timed(requests.length));
    await sleep(1);
  }
  const times = (await Promise.all(requests)).sort((a, b) => a - b);
  await block;
  return times[Math.floor(0.99 * times.length)] ?? Number.NaN;
}
