import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { onTestFinished } from 'vitest';

/** A proxy that stops reading after the first round trip of the handshake, as a blocked receiver does. */
export async function stallingProxy(to, unblocked) {
  const proxy = createServer({ allowHalfOpen: true }, (near) => {
    const far = connect({ ...to, allowHalfOpen: true });
    near.on('error', () => far.destroy()).pipe(far);
    far.on('error', () => near.destroy()).pipe(near);
    far.once('data', async () => {
      near.unpipe(far);
      await unblocked;
      // The tickets must meet a sender whose kernel still holds data.
      far.write(near.read() ?? '');
      far.once('data', () => near.pipe(far));
    });
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return { host: '127.0.0.1', port: proxy.address().port };
}
