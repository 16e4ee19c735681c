import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { workerFile } from '../lib/compile.ts';
import { spread } from '../lib/pair.ts';
import { sized } from '../lib/quick.ts';
import type { Figure } from '../lib/report.ts';
import type { StateOptions, StateRequest } from './workers/state.ts';

/** One in a smoke test: on a starved machine, the members of old releases time out on each other. */
export const PROCESSES: number = sized(3, 1);
export const ROUNDS: number = sized(7, 1);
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
export class Fleet implements Disposable {
  readonly #options: StateOptions & { readonly join: string[] };
  readonly #execPath: string;
  readonly #program: string;
  readonly #children: ChildProcess[] = [];

  constructor(
    redis: string,
    persist?: string,
    execPath: string = process.execPath,
    program: string = workerFile('state/workers/state'),
  ) {
    this.#program = program;
    this.#options = { redis, persist, join: [] };
    this.#execPath = execPath;
  }

  static async start(...args: ConstructorParameters<typeof Fleet>): Promise<Fleet> {
    const fleet = new Fleet(...args);
    while (fleet.#children.length < PROCESSES) await fleet.add();
    await fleet.askAll({ run: 'members', count: PROCESSES });
    // Members take keys for the rate limit once they have announced it.
    await sleep(sized(2000, 0));
    return fleet;
  }

  async add(): Promise<void> {
    const options = { execPath: this.#execPath, execArgv: ['--expose-gc'] };
    const child = fork(this.#program, [JSON.stringify(this.#options)], options);
    child.once('exit', (code) => {
      if (code) throw new TypeError('a member has failed');
    });
    this.#children.push(child);
    const [address] = await once(child, 'message');
    this.#options.join.push(address);
  }

  async ask(request: StateRequest, at: number = 0): Promise<number> {
    const child = this.#children.at(at);
    if (child === undefined) throw new RangeError(`there is no process ${at}`);
    child.send(sized(request, shortened(request)));
    const [answer] = await once(child, 'message');
    return answer;
  }

  askAll(request: StateRequest): Promise<number[]> {
    return Promise.all(this.#children.map((_child, at) => this.ask(request, at)));
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) child.kill('SIGKILL');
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

/** The median of each measurement, in alternating rounds. The first round warms up. */
export async function alternate(sides: readonly (() => Promise<number>)[]): Promise<number[]> {
  const samples = sides.map((): number[] => []);
  for (let round = sized(0, 1); round <= ROUNDS; round += 1) {
    for (const [at, measure] of sides.entries()) samples[at]?.push(await measure());
  }
  return samples.map((list) => spread(list.slice(-ROUNDS)).median);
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
