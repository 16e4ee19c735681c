import { joinRing } from '@ml/ring';
import { addr, linesAt, urlOf } from './log-store.ts';
import { kv } from './member.ts';

const { ZONE: zone, INSTANCES = '3' } = process.env;
const logs = await joinRing({ kv, name: 'logs', replicas: 3, instance: { addr, zone } });
await logs.ready({ minInstances: Number(INSTANCES) });

export const append = (stream: string, body: string): Promise<void> =>
  logs.write(stream, (to, { signal }) =>
    fetch(urlOf(to, stream), { method: 'POST', body, signal }),
  );

export async function read(stream: string): Promise<string[]> {
  const answers = await logs.read((to, { signal }) => linesAt(to, stream, signal));
  return [...new Set(answers.flat())];
}
