import { TLSSocket } from 'node:tls';
import { expect, onTestFinished, test, vi } from 'vitest';
import { joinCluster } from '../../src/index.ts';

test("a member that dials with TLS turns Nagle's algorithm off", async () => {
  const setNoDelay = vi.spyOn(TLSSocket.prototype, 'setNoDelay');
  onTestFinished(() => setNoDelay.mockRestore());
  const options = {
    host: '127.0.0.1',
    port: 0,
    secret: '6f1c0a9be27d4358c1f7e4a20d9b8c35',
    log: false,
  };
  await using first = await joinCluster(options);
  await using _second = await joinCluster({ ...options, join: first.address });
  expect(setNoDelay).toHaveBeenCalledWith(true);
});
