import { joinKv } from '@ml/kv/node';
import { expect, onTestFinished, test } from 'vitest';
import { startMonitor } from '../src/monitor.ts';

test('an incident opens once, and is closed by the process that takes its check over', async () => {
  const notices = [];
  let isUp = false;
  const world = { isUp: async () => isUp, notify: async ({ text }) => void notices.push(text) };
  const start = async (name, join = []) => {
    const kv = await joinKv({ name, join, host: '127.0.0.1', port: 0 });
    onTestFinished(() => kv.shutdown());
    return await startMonitor(kv, world);
  };

  const first = await start('first');
  await first.checks.set('acme/home', {
    url: 'https://acme.test/',
    everyMs: 1000,
    failuresToOpen: 2,
  });
  await expect.poll(() => notices).toEqual(['acme/home is down']);

  const second = await start('second', [first.kv.identity.addr]);
  await second.ring.ready();
  await first.kv.shutdown();
  isUp = true;
  await expect.poll(() => notices).toEqual(['acme/home is down', 'acme/home is up']);
});
