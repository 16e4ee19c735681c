import { setTimeout as sleep } from 'node:timers/promises';
import { workerFile } from '../lib/compile.ts';
import { alternate } from '../lib/pair.ts';
import { sized } from '../lib/quick.ts';
import type { Figure } from '../lib/report.ts';
import { WorkerGroup } from '../lib/worker-group.ts';
import type { StateOptions, StateRequest } from './workers/state.ts';

/** One in a smoke test: on a starved machine, the members of old releases time out on each other. */
export const PROCESSES: number = sized(3, 1);
export const SMALL: number = sized(1000, 10);
// Multiples of 1,000, so that the last write of a fill waits for replicas and the store.
export const LARGE: number = sized(100_000, 1000);
export const HUGE: number = sized(1_000_000, 3000);

/** The request with only a few operations, unless it visits each key once: later requests rely on a full map. */
function shortened(request: StateRequest): StateRequest {
  const isRepetition = 'size' in request && 'count' in request && request.count !== request.size;
  return isRepetition ? { ...request, count: 10 } : request;
}

/** Member processes of one cluster. */
export class Fleet extends WorkerGroup<StateRequest, number> {
  readonly #options: StateOptions & { readonly join: string[] };
  readonly #program: string;

  constructor(
    redis: string,
    persist?: string,
    program: string = workerFile('state/workers/state'),
  ) {
    super();
    this.#program = program;
    this.#options = { redis, persist, join: [] };
  }

  static async start(...args: ConstructorParameters<typeof Fleet>): Promise<Fleet> {
    const fleet = new Fleet(...args);
    while (fleet.children.length < PROCESSES) await fleet.addMember();
    await fleet.askAll({ run: 'members', count: PROCESSES });
    // Members take keys for the rate limit once they have announced it.
    await sleep(sized(2000, 0));
    return fleet;
  }

  async addMember(): Promise<void> {
    this.#options.join.push(await this.add(this.#program, JSON.stringify(this.#options)));
  }

  override ask(request: StateRequest, at?: number): Promise<number> {
    return super.ask(sized(request, shortened(request)), at);
  }
}

/** The median time of each request at one member, in alternating rounds. */
export function medians(
  fleet: Fleet,
  requests: readonly StateRequest[],
  at = 0,
): Promise<number[]> {
  return alternate(requests.map((request) => () => fleet.ask(request, at)));
}

export function beside(
  what: string,
  [ours = 0, theirs = 0]: readonly number[],
  atLeast: number,
  limit?: Figure['limit'],
): Figure[] {
  return [
    { what: `${what}: ours`, unit: 'µs', value: ours },
    { what: `${what}: Redis`, unit: 'µs', value: theirs },
    { what: `${what}: our rate ÷ Redis's`, unit: '×', value: theirs / ours, atLeast, limit },
  ];
}
