import { errorMessage, sleep } from '@ml/runtime';
import { expect, test } from 'vitest';
import type { Cluster } from '../src/api.ts';
import { type Process, World } from './support/world.ts';

test('no request about a key fails while all processes are replaced, one after the other', async () => {
  const world = new World();
  const { runtime } = world;
  const serving = new Set<Cluster>();
  const results: string[] = [];

  /** Other members know the process a second before it has its handler. */
  async function startServer(name: string): Promise<Process> {
    const join = ['10.0.0.1:7946', ...[...serving].map(({ address }) => address)];
    const process = await world.startOne(name, { join });
    await sleep(runtime, 1000);
    process.cluster.handle('visit', async () => {
      await sleep(runtime, 5);
      return 'answered';
    });
    serving.add(process.cluster);
    return process;
  }

  async function stopServer({ cluster, kill }: Process): Promise<void> {
    serving.delete(cluster);
    await sleep(runtime, 100);
    await cluster.leave();
    kill();
  }

  /** Asks another process each time, about another key. */
  async function useServers(): Promise<void> {
    for (let time = 0; serving.size > 0; time += 1) {
      const cluster = [...serving][time % serving.size];
      const answer = cluster?.ask(`room-${time % 100}`, 'visit', undefined);
      results.push(String(await answer?.catch(errorMessage)));
      await sleep(runtime, 3);
    }
  }

  async function replaceAll(): Promise<void> {
    const servers = await Promise.all(['a', 'b', 'c', 'd'].map(startServer));
    await Promise.all(servers.map(({ cluster }) => cluster.ready()));
    for (let client = 0; client < 10; client += 1) void useServers();
    for (const server of servers) {
      await stopServer(server);
      await startServer('new');
    }
  }

  await runtime.settle(replaceAll());
  expect(results.length).toBeGreaterThan(500);
  expect(new Set(results)).toEqual(new Set(['answered']));
});
