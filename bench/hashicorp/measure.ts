import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { Host } from '../../interop/go-peers/hashicorp/host.ts';
import type { HostEvent } from '../../interop/go-peers/hashicorp/protocol.ts';
import { eventually } from '../../interop/harness/eventually.ts';
import { Namespace } from '../../interop/harness/netns.ts';
import { cpuMs, networkUsage } from '../../interop/harness/process-usage.ts';
import { sized } from '../lib/quick.ts';

const KEYS = [randomBytes(32).toString('base64')];
const FIRST_PORT = 7000;
const WARM_UP_UPDATES = sized(30, 0);
const UPDATE_INTERVAL_MS = 1000;
const CRASH_AGE = 4;
const CRASH_INTERVAL_MS = 2500;

/** Per member and second. */
interface Load {
  readonly bytes: number;
  readonly cpuMs: number;
}

export interface Figures {
  readonly idle: Load;
  readonly busy: Load;
  readonly disseminationMs: number[];
  readonly detectionMs: number[];
}

interface Options {
  readonly members: number;
  readonly idleMs: number;
  readonly updates: number;
  readonly crashes: number;
}

/** Measures a cluster of each side at the same time. */
export async function measure(options: Options): Promise<{ go: Figures; ours: Figures }> {
  const [go, ours] = await Promise.all([measureSide('go', options), measureSide('ours', options)]);
  return { go, ours };
}

async function measureSide(side: 'go' | 'ours', options: Options): Promise<Figures> {
  await using namespace = await Namespace.create();
  await using host = await Host.start(side, namespace, 'builds');
  const cluster = new Cluster(host);
  for (let index = 0; index < options.members; index++) await cluster.add();
  await cluster.update(WARM_UP_UPDATES);
  await cluster.converged();
  const [busy, updates] = await cluster.loadDuring(() => cluster.update(options.updates));
  const disseminationMs = await cluster.timesUntilAllKnow(updates);
  // By now every member has had its first push/pull, whose time differs between the sides.
  await delay(2000);
  const [idle] = await cluster.loadDuring(() => delay(options.idleMs));
  const detectionMs = await cluster.timesUntilAllKnow(await cluster.crash(options.crashes));
  return { idle, busy, disseminationMs, detectionMs };
}

/** Something that happened, and the members that must learn of it. */
interface Change {
  readonly subject: string;
  readonly unixMs: number;
  readonly witnesses: readonly string[];
}

class Cluster {
  readonly #host: Host;
  readonly #live: { readonly name: string; readonly port: number }[] = [];
  readonly #events: HostEvent[] = [];
  #serial = 0;

  constructor(host: Host) {
    this.#host = host;
  }

  async add(): Promise<void> {
    const port = FIRST_PORT + this.#serial++;
    const join = this.#live.slice(-1).map((seed) => `127.0.0.1:${seed.port}`);
    const args = { name: `member-${port}`, port, join, keys: KEYS, label: '' };
    this.#live.push({ name: await this.#host.run('add', args), port });
  }

  async converged(): Promise<void> {
    const check = async (): Promise<void> => {
      const views = Object.values(await this.#host.run('views', {}));
      if (views.some((view) => Object.keys(view).length !== this.#live.length)) {
        throw new RangeError('a member misses another');
      }
    };
    await eventually(check, { what: 'a complete cluster', withinMs: 120_000, everyMs: 1000 });
  }

  /** Changes the metadata of one member after the other. The pauses vary, so that they do not match the gossip ticks. */
  async update(count: number): Promise<readonly Change[]> {
    const changes: Change[] = [];
    for (let at = 0; at < count; at++) {
      const name = this.#live[at % this.#live.length]?.name ?? '';
      const subject = `version=${this.#serial++},zone=eu-west-1a,http=8080`;
      changes.push(this.#change(subject, name));
      const pauseMs = UPDATE_INTERVAL_MS + ((at * 73) % 200) - 100;
      await Promise.all([this.#host.run('meta', { name, text: subject }), delay(pauseMs)]);
    }
    return changes;
  }

  /** Replaces members that joined a few turns ago, so that the older ones witness every crash. */
  async crash(count: number): Promise<readonly Change[]> {
    const changes: Change[] = [];
    for (let at = 0; at < count; at++) {
      const name = this.#live.splice(-CRASH_AGE, 1)[0]?.name ?? '';
      changes.push(this.#change(name, name));
      await this.#host.run('kill', { name });
      await this.add();
      await delay(CRASH_INTERVAL_MS);
    }
    return changes;
  }

  /** For each change, the time until the last witness that is still alive has seen it. */
  async timesUntilAllKnow(changes: readonly Change[]): Promise<number[]> {
    const timeOf = ({ subject, unixMs, witnesses }: Change): number => {
      const seen = this.#events.filter((event) => event.subject === subject);
      const times = this.#live
        .filter(({ name }) => witnesses.includes(name))
        .map(({ name }) => seen.find(({ by }) => by === name)?.unixMs ?? Infinity);
      return Math.max(...times) - unixMs;
    };
    // A member that gossip has missed waits for a push/pull. The median does not depend on how long.
    const check = async (): Promise<number[]> => {
      this.#events.push(...(await this.#host.run('events', {})));
      const times = changes.map(timeOf);
      if (times.filter(Number.isFinite).length < 0.8 * times.length)
        throw new RangeError('not yet');
      return times;
    };
    return await eventually(check, { what: 'all to know', withinMs: 120_000, everyMs: 1000 });
  }

  async loadDuring<T>(work: () => Promise<T>): Promise<[Load, T]> {
    const before = countersOf(this.#host.process.pid);
    const result = await work();
    const after = countersOf(this.#host.process.pid);
    const memberSeconds = (this.#live.length * (after.atMs - before.atMs)) / 1000;
    const rate = (name: keyof Load): number => (after[name] - before[name]) / memberSeconds;
    return [{ bytes: rate('bytes'), cpuMs: rate('cpuMs') }, result];
  }

  #change(subject: string, of: string): Change {
    const witnesses = this.#live.map(({ name }) => name).filter((name) => name !== of);
    return { subject, unixMs: performance.timeOrigin + performance.now(), witnesses };
  }
}

function countersOf(pid: number): Load & { readonly atMs: number } {
  return { atMs: performance.now(), bytes: networkUsage(pid).bytes, cpuMs: cpuMs(pid) };
}
