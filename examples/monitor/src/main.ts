import { setTimeout } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { register } from 'prom-client';
import { createApi } from './api.ts';
import { startMonitor } from './monitor.ts';

const { NAME, CLUSTER_SECRET, VALUES_FILE, HOOK, HOST = '127.0.0.1', PORT = '8080' } = process.env;
const { JOIN = '127.0.0.1:7946,127.0.0.1:7947,127.0.0.1:7948' } = process.env;
const REQUEST_TIMEOUT_MS = 5000;
/** A load balancer sends requests for a moment after SIGTERM. */
const DRAIN_MS = 2000;

const kv = await joinKv({
  name: NAME,
  host: HOST,
  join: JOIN.split(','),
  secret: CLUSTER_SECRET,
  valuesFile: VALUES_FILE,
  metrics: register,
});

const monitor = await startMonitor(kv, {
  async isUp(url, signal) {
    const limit = AbortSignal.any([signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]);
    const response = await fetch(url, { signal: limit }).catch(() => signal.throwIfAborted());
    await response?.body?.cancel();
    return response?.ok === true;
  },
  async notify(notice) {
    console.log(notice.text);
    if (HOOK === undefined) return;
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    const { ok, status } = await fetch(HOOK, {
      method: 'POST',
      body: JSON.stringify(notice),
      signal,
    });
    if (!ok) throw new Error(`${HOOK} has answered ${status}`);
  },
});

const server = createApi(monitor).listen(Number(PORT), HOST, () =>
  console.log(`serves on port ${PORT}`),
);

for (const name of ['SIGTERM', 'SIGINT']) {
  process.once(name, async () => {
    server.on('request', (_request, response) => {
      response.shouldKeepAlive = false;
    });
    await setTimeout(DRAIN_MS);
    await server[Symbol.asyncDispose]();
    await kv.shutdown();
  });
}
