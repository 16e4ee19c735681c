import { VirtualRuntime } from '@ml/runtime/virtual';
import type { Stream } from '@ml/transport';
import { expect, test } from 'vitest';
import { bytesFrame, FRAME } from '../src/connections/frames.ts';
import { Incoming } from '../src/connections/incoming.ts';

test('a connection tells the transport how much memory an incomplete frame takes', async () => {
  const frame = bytesFrame(FRAME.packet, new Uint8Array(100));
  let held = 0;
  const seen: number[] = [];
  async function* source() {
    yield frame.subarray(0, 40);
    seen.push(held);
    yield frame.subarray(40, 90);
    seen.push(held);
    yield frame.subarray(90);
    seen.push(held);
  }
  const stream: Stream = {
    remote: { host: '10.0.0.1', port: 1 },
    source: source(),
    hold: (bytes) => {
      held += bytes;
    },
    write: async () => {},
    closeWrite: async () => {},
    [Symbol.asyncDispose]: async () => {},
  };
  await new Incoming(stream, new VirtualRuntime({ seed: 1 })).read(() => undefined);
  expect(seen).toEqual([40, 90, 0]);
});
