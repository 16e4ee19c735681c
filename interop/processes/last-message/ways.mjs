// The ways to send a message and then stop. A sender opens with `connect`, and its receiver with `serve`.
import { joinCluster } from '@ml/cluster';
import { joinMemberlist } from '@ml/gossip/node';
import { joinKv } from '@ml/kv/node';
import { listen } from '@ml/transport/node';
import { FAR, NEAR } from './delayed-link.mjs';

const MIB = 2 ** 20;
const OPTIONS = {
  host: NEAR,
  port: 7946,
  advertise: FAR,
  secret: 'Vq3kR8xZp1Lm7TgYc5Hn0WsJd9BfEu2A',
};
const SENDER = { ...OPTIONS, port: 7947 };

async function lengthOf({ source }) {
  let length = 0;
  for await (const chunk of source) length += chunk.length;
  return length;
}

const transport = {
  connect: () => listen(SENDER),
  async serve(onArrival) {
    const receiver = await listen(OPTIONS);
    await receiver.listen({
      onPacket: ({ bytes }) => onArrival(bytes.length),
      onStream: async (stream) => {
        onArrival(await lengthOf(stream).catch(String));
        await stream.close();
      },
    });
    return { receiver, to: receiver.advertised };
  },
};

const joining = ({ address }) => ({ ...SENDER, name: 'sender', join: `${FAR}:${address.port}` });

const memberlist = {
  connect: (to) => joinMemberlist(joining(to)),
  async serve(onArrival) {
    const onMessage = ({ length }) => onArrival(length);
    const receiver = await joinMemberlist({ ...OPTIONS, name: 'receiver', onMessage });
    return { receiver, to: receiver.self };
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

/**
 * Each stop is a method of the sender, which the exit of the process follows, or that exit alone. An exit alone is a crash
 * for the calls that only queue their message.
 */
export const WAYS = {
  'sendReliable()': {
    ...memberlist,
    maxBytes: 20 * MIB,
    stops: ['exit', 'close', 'leave', 'shutdown'],
    send: (sender, to, bytes) => sender.sendReliable(to, bytes),
  },
  'sendBestEffort()': {
    ...memberlist,
    maxBytes: MIB,
    stops: ['close', 'shutdown'],
    send: (sender, to, bytes) => sender.sendBestEffort(to, bytes),
  },
  'broadcast()': {
    ...memberlist,
    maxBytes: MIB,
    stops: ['close', 'shutdown'],
    send: (sender, _to, bytes) => sender.broadcast(bytes),
  },
  'values.set()': {
    maxBytes: 65_000,
    stops: ['close', 'leave', 'shutdown', 'asyncDispose'],
    connect: (to) => joinKv(joining(to)),
    async serve(onArrival) {
      const receiver = await joinKv({ ...OPTIONS, log: false });
      void (async () => {
        for await (const { type, value } of receiver.values().watch())
          if (type === 'put') onArrival(value.length);
      })();
      return { receiver, to: receiver.memberlist.self };
    },
    send: (sender, _to, bytes) =>
      sender.values().set('k', bytes.toString('base64').slice(0, bytes.length)),
  },
  // The close() of a cluster is a crash too.
  'cluster.broadcast()': {
    maxBytes: 16 * MIB - 1000,
    stopOptions: { timeoutMs: 60_000 },
    stops: ['leave', 'shutdown'],
    connect: (to) => joinCluster(joining(to)),
    async serve(onArrival) {
      const receiver = await joinCluster({ ...OPTIONS, join: [] });
      receiver.handle('last', ({ length }) => onArrival(length));
      return { receiver, to: receiver.kv.memberlist.self };
    },
    send: (sender, _to, bytes) => sender.broadcast('last', bytes),
  },
  'send()': {
    ...transport,
    maxBytes: 10 * MIB,
    stops: ['exit', 'close'],
    send: (sender, to, bytes) => sender.send(to, bytes),
  },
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
