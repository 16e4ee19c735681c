// A process with jobs, for bench/jobs/main.ts. Its arguments: the URL of a Redis, and an address to join.
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import { createClient } from 'redis';

export type JobsRequest =
  /** Answers with the delay of each run that started here, in milliseconds. */
  | {
      readonly type: 'run';
      readonly by: 'redis' | 'ours';
      readonly jobs: readonly string[];
      readonly due: number;
    }
  /** Answers with the bytes on the heap. */
  | { readonly type: 'heap' };

const [url = '', ...join] = process.argv.slice(2);
const redis = await createClient({ url }).connect();
const cluster = await joinCluster({ host: '127.0.0.1', port: 0, join });
const once = cluster.once();

async function answer(request: JobsRequest): Promise<readonly number[]> {
  if (request.type === 'heap') {
    globalThis.gc?.();
    return [process.memoryUsage().heapUsed];
  }
  const { by, jobs, due } = request;
  const delays: number[] = [];
  const start = (): void => void delays.push(performance.timeOrigin + performance.now() - due);
  const lock = async (job: string): Promise<void> => {
    if (await redis.set(`${job}:${due}`, '1', { NX: true, PX: 30_000 })) start();
  };
  await sleep(due - Date.now());
  await Promise.all(
    jobs.map((job) => (by === 'ours' ? once.run(job, new Date(due), start) : lock(job))),
  );
  return delays;
}

process.on('message', (request: JobsRequest) => {
  void answer(request).then((values) => process.send?.(values));
});
process.on('disconnect', () => process.exit());
process.send?.(cluster.address);
