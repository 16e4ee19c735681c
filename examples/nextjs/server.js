// Optional: a custom server in place of `next start`. `instrumentation.js` joins the cluster here too.
import { once } from 'node:events';
import { createServer } from 'node:http';
import next from 'next';

const port = Number(process.env.PORT ?? 3000);
const app = next({ dir: import.meta.dirname, hostname: '127.0.0.1', port });
await app.prepare();
const server = createServer(app.getRequestHandler()).listen(port, '127.0.0.1');

/** Revalidations and `after()` run when their response has ended, and still need the cluster. */
async function finishBackgroundWork() {
  if (server.listening) await once(server, 'close');
  await app.close();
}
for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    await globalThis.shop?.cluster.shutdown({ server, drain: finishBackgroundWork });
    process.exit();
  });
}
