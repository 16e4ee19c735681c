// One process of a compared cluster. SPEC is a `Spec` of cluster.ts, and meter.ts reads `kv.probe`.
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';

const PORT = 7946;
const SECRET = 'a-secret-that-only-this-simulation-has-0123456789';
const DRAIN_MS = 200;
const LATER_READ_MS = 5000;
const spec = JSON.parse(process.env.SPEC);
const probe = { plain: new Set(), ordered: new Set(), aborts: 0, reads: [] };

if (spec.role === 'forwarder') forward();
else await startMember();

export async function write(keys) {
  // 1 kB that does not compress to nothing.
  const text = () => btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(750))));
  for (const key of keys) await probe.values.set(key, text());
}

export async function countValues() {
  return probe.values.waitingFor ? 0 : (await probe.values.list()).length;
}

export function setBackends(addresses) {
  spec.backends = addresses;
}

async function startMember() {
  const { role, name, join, gossip, ring: options, lingerMs = 0 } = spec;
  const kv = await joinKv({ name, join, gossip, secret: SECRET });
  probe.values = kv.values();
  kv.probe = probe;
  readTwice().catch((error) => kv.state.type === 'running' && Promise.reject(error));
  process.once('SIGTERM', async () => {
    await kv.shutdown();
    await sleep(lingerMs);
    process.exit();
  });
  if (role === 'store') return;
  if (role === 'observer') {
    await joinRing({ kv, name: 'workers', mode: 'observer', config: options?.config });
    return;
  }
  const ring = await joinRing({ kv, name: 'workers', ...options });
  ring.runPerKey(spec.keys, taskIn(probe.plain));
  ring.runPerKey(spec.keys, taskIn(probe.ordered), { handover: {} });
}

async function readTwice() {
  const read = async (figure) =>
    probe.reads.push({ figure, keys: (await probe.values.list()).map(({ key }) => key) });
  await read('firstRead');
  await sleep(LATER_READ_MS);
  await read('laterRead');
}

function taskIn(running) {
  return async (key, { signal }) => {
    running.add(key);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    probe.aborts += 1;
    await sleep(DRAIN_MS);
    running.delete(key);
  };
}

/** A load balancer: each connection goes to the next backend, and is cut if there is none. */
function forward() {
  let turn = 0;
  createServer({ allowHalfOpen: true }, (client) => {
    const host = spec.backends?.[turn++ % spec.backends.length];
    if (host === undefined) return client.destroy();
    const backend = connect({ host, port: PORT, allowHalfOpen: true });
    for (const [from, to] of [
      [client, backend],
      [backend, client],
    ])
      from.on('error', () => to.destroy()).pipe(to);
  }).listen(PORT);
}
