import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger } from '@ml/runtime';
import type { FastifyInstance } from 'fastify';
import { Drain } from '../src/http/drain.ts';
import { httpServer } from '../src/http/server.ts';
import { buildInfo } from '../src/member/version.ts';
import { ScriptedCluster, type ScriptOptions } from './scripted-cluster.ts';

/** The pages of an observer that has watched a scenario. Once it listens, its time runs as fast as ours. */
export async function simulatedServer(options: ScriptOptions): Promise<FastifyInstance> {
  const cluster = await ScriptedCluster.play(options);
  const { member, watch, runtime } = cluster;
  const context = {
    clock: runtime.clock,
    log: silentLogger,
    member,
    watch,
    drain: new Drain(runtime),
    askReady: async () => ({ answer: 200 }),
    metrics: async () => ({ contentType: 'text/plain', body: '' }),
    config: () => '',
    build: buildInfo({}),
  };
  const app = httpServer(context, { allowedHosts: [] });
  const run = async (): Promise<void> => {
    for (await sleep(1000); app.server.listening; await sleep(1000)) await cluster.step();
  };
  app.server.once('listening', () => void run());
  return app;
}
