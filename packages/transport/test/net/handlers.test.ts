import { recordingLogger } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { expect, test } from 'vitest';
import { listen } from '../../src/node.ts';
import { until } from '../helpers/real.ts';

test.each([
  ['dskit', 'packet'],
  ['dskit', 'stream'],
  ['hashicorp', 'packet'],
  ['hashicorp', 'stream'],
])('on the network %s, a rejection of the %s handler is logged', async (network, kind) => {
  const log = recordingLogger();
  await using transport = await listen({
    network,
    host: '127.0.0.1',
    port: 0,
    runtime: nodeRuntime({ log }),
  });
  const reject = () => Promise.reject(new RangeError('of the handler'));
  await transport.listen({ onPacket: reject, onStream: reject });
  if (kind === 'packet') {
    transport.sendPacket(transport.advertised, 'hello');
  } else {
    const read = transport
      .dial(transport.advertised)
      .then(({ source }) => source[Symbol.asyncIterator]().next());
    await expect(read).rejects.toThrow('ECONNRESET');
  }
  await until(() => log.lines.length > 0);
  expect(log.lines).toMatchObject([
    { message: 'the handler of a packet or stream threw an error' },
  ]);
});
