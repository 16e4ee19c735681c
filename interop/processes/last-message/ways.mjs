// The ways to send a message and then stop. A sender opens with `connect`, and its receiver with `serve`.
import { joinMemberlist } from '@ml/gossip/node';
import { listen } from '@ml/transport/node';
import { FAR, NEAR } from './delayed-link.mjs';

const MIB = 2 ** 20;
const OPTIONS = { host: NEAR, port: 0, secret: 'Vq3kR8xZp1Lm7TgYc5Hn0WsJd9BfEu2A' };

async function lengthOf({ source }) {
  let length = 0;
  for await (const chunk of source) length += chunk.length;
  return length;
}

const transport = {
  connect: () => listen(OPTIONS),
  async serve(onArrival) {
    const receiver = await listen(OPTIONS);
    await receiver.listen({
      onPacket: ({ bytes }) => onArrival(bytes.length),
      onStream: async (stream) => {
        onArrival(await lengthOf(stream).catch(String));
        await stream.close();
      },
    });
    return { receiver, to: { ...receiver.advertised, host: FAR } };
  },
};

const streamEndedBy = (method, stops) => ({
  ...transport,
  maxBytes: 10 * MIB,
  stops,
  async send(sender, to, bytes) {
    const stream = await sender.dial(to);
    await stream.write(bytes);
    await stream[method]();
  },
});

/** Each stop is a method of the sender, which the exit of the process follows, or that exit alone. */
export const WAYS = {
  'sendReliable()': {
    maxBytes: 20 * MIB,
    stops: ['exit', 'close', 'leave', 'shutdown'],
    connect: () => joinMemberlist({ ...OPTIONS, name: 'sender' }),
    async serve(onArrival) {
      const onMessage = ({ length }) => onArrival(length);
      const receiver = await joinMemberlist({ ...OPTIONS, name: 'receiver', onMessage });
      const { self } = receiver;
      return { receiver, to: { ...self, address: { ...self.address, host: FAR } } };
    },
    send: (sender, to, bytes) => sender.sendReliable(to, bytes),
  },
  'send()': {
    ...transport,
    maxBytes: 10 * MIB,
    stops: ['exit', 'close'],
    send: (sender, to, bytes) => sender.send(to, bytes),
  },
  // The call only queues the packet, so an exit without close() drops it.
  'sendPacket()': {
    ...transport,
    maxBytes: 10 * MIB,
    stops: ['close'],
    send: (sender, to, bytes) => sender.sendPacket(to, bytes),
  },
  'a stream and close()': streamEndedBy('close', ['exit', 'close']),
  'a stream and await using': streamEndedBy(Symbol.asyncDispose, ['exit', 'close']),
  // A half-closed stream is still open, so an exit without close() can cut it.
  'a stream and closeWrite()': streamEndedBy('closeWrite', ['close']),
};
