import { Deferred, MlError } from '@ml/runtime';
import { concatBytes } from '@ml/wire';
import { DialError } from './errors.ts';
import { formatIp } from './ip.ts';
import type { Address, Packet, Stream, Transport, TransportHandler } from './transport.ts';

const FILL_BYTES = 64 * 2 ** 20;

/** A transport failed a case. */
export class ConformanceError extends TypeError {}

/** What a case needs from the test that runs it. */
export interface ConformanceTools {
  /** Waits for a promise. In virtual time, advances time. */
  settle<T>(promise: PromiseLike<T>): Promise<T>;
  /** Waits a little, to check that something does not happen. */
  rest(): Promise<void>;
  /** An address of a running host where nobody listens. */
  readonly refused: Address;
  /** An address that never answers. Undefined if there is none, as on loopback. */
  readonly silent?: Address | undefined;
  /** More bytes than all buffers between two members hold, so that a write has to wait for the reader. Default 64 MiB. */
  readonly bytesToFillBuffers?: number;
  /** Two more transports. */
  pair(): Promise<readonly [Transport, Transport]>;
}

/** One claim about all transports. `a` and `b` are new and do not receive yet. The test closes them. */
export interface ConformanceCase {
  readonly name: string;
  run(a: Transport, b: Transport, tools: ConformanceTools): Promise<void>;
}

/** What every {@link Transport} must do. The tests run each case on the real transport and on the simulated one. */
export const transportConformance: readonly ConformanceCase[] = [
  {
    name: 'the advertised bytes are those of the advertised address',
    async run(a) {
      expect(formatIp(a.advertisedIp) === a.advertised.host, 'advertisedIp is another address');
      expect(a.advertised.port > 0, 'the advertised port is 0');
    },
  },
  {
    name: 'a packet arrives byte for byte and says who sent it',
    async run(a, b, { settle }) {
      const inbox = await open(b);
      const bytes = Uint8Array.from({ length: 256 }, (_, at) => at);
      a.sendPacket(b.advertised, bytes);
      const packet = await settle(inbox.packet());
      expectBytes(packet.bytes, bytes);
      expect(packet.from.host === a.advertised.host, `from is ${packet.from.host}`);
      expect(packet.from.port === a.advertised.port, `from has port ${packet.from.port}`);
    },
  },
  {
    name: 'an empty packet arrives',
    async run(a, b, { settle }) {
      const inbox = await open(b);
      a.sendPacket(b.advertised, new Uint8Array(0));
      expectBytes((await settle(inbox.packet())).bytes, new Uint8Array(0));
    },
  },
  {
    name: 'a packet of 5 MiB arrives whole',
    async run(a, b, { settle }) {
      const inbox = await open(b);
      const bytes = pattern(5 * 1024 * 1024);
      a.sendPacket(b.advertised, bytes);
      expectBytes((await settle(inbox.packet())).bytes, bytes);
    },
  },
  {
    name: 'a transport can send packets to itself',
    async run(a, _b, { settle }) {
      const inbox = await open(a);
      a.sendPacket(a.advertised, Uint8Array.of(7));
      expectBytes((await settle(inbox.packet())).bytes, Uint8Array.of(7));
    },
  },
  {
    name: '50 packets sent at once all arrive, in any order',
    async run(a, b, { settle }) {
      const inbox = await open(b);
      for (let at = 0; at < 50; at++) a.sendPacket(b.advertised, Uint8Array.of(at));
      const seen = new Set<number>();
      while (seen.size < 50) seen.add((await settle(inbox.packet())).bytes[0] ?? -1);
      expect(!seen.has(-1), 'a packet came without its byte');
    },
  },
  {
    name: 'a packet to an address where nobody listens is lost without an error',
    async run(a, b, { refused, settle }) {
      const inbox = await open(b);
      a.sendPacket(refused, Uint8Array.of(1));
      a.sendPacket(b.advertised, Uint8Array.of(2));
      expectBytes((await settle(inbox.packet())).bytes, Uint8Array.of(2));
    },
  },
  {
    name: 'a stream carries bytes both ways, and each direction ends on its own',
    async run(a, b, { settle }) {
      const [near, far] = await connected(a, b, settle);
      await settle(near.write(Uint8Array.of(1, 2)));
      await settle(near.write(Uint8Array.of(3)));
      await settle(near.closeWrite());
      expectBytes(await settle(readAll(far)), Uint8Array.of(1, 2, 3));
      await settle(far.write(Uint8Array.of(4)));
      await settle(far.closeWrite());
      expectBytes(await settle(readAll(near)), Uint8Array.of(4));
      await settle(near[Symbol.asyncDispose]());
      await settle(far[Symbol.asyncDispose]());
    },
  },
  {
    name: 'a stream has the dialled address',
    async run(a, b, { settle }) {
      const [near] = await connected(a, b, settle);
      expect(near.remote.host === b.advertised.host, `remote is ${near.remote.host}`);
      expect(near.remote.port === b.advertised.port, `remote has port ${near.remote.port}`);
    },
  },
  {
    name: 'a stream of 5 MiB arrives whole and in order',
    async run(a, b, { settle }) {
      const [near, far] = await connected(a, b, settle);
      const bytes = pattern(5 * 1024 * 1024);
      const sent = near.write(bytes).then(() => near.closeWrite());
      expectBytes(await settle(readAll(far)), bytes);
      await settle(sent);
    },
  },
  {
    name: 'a writer waits for a reader that does not read',
    async run(a, b, { settle, rest, bytesToFillBuffers = FILL_BYTES }) {
      const [near, far] = await connected(a, b, settle);
      const bytes = new Uint8Array(bytesToFillBuffers);
      const state = { written: false };
      const sent = near.write(bytes).then(() => {
        state.written = true;
        return near.closeWrite();
      });
      await rest();
      expect(!state.written, 'the writer did not wait');
      const length = await settle(countAll(far));
      expect(length === bytes.length, `${length} bytes arrived`);
      await settle(sent);
    },
  },
  {
    name: 'bytes written before a stream is closed still arrive',
    async run(a, b, { settle }) {
      const [near, far] = await connected(a, b, settle);
      await settle(near.write(Uint8Array.of(1, 2, 3)));
      await settle(near[Symbol.asyncDispose]());
      expectBytes(await settle(readAll(far)), Uint8Array.of(1, 2, 3));
    },
  },
  {
    name: 'closing a stream ends its pending read and its pending write',
    async run(a, b, { settle, bytesToFillBuffers = FILL_BYTES }) {
      const [near] = await connected(a, b, settle);
      const reading = outcome(readAll(near));
      const writing = outcome(near.write(new Uint8Array(bytesToFillBuffers)));
      await settle(near[Symbol.asyncDispose]());
      expect((await settle(reading)) === 'rejected', 'the read went on');
      expect((await settle(writing)) === 'rejected', 'the write went on');
      await settle(near[Symbol.asyncDispose]());
    },
  },
  {
    name: 'closing a stream with unread bytes breaks it at the other side',
    async run(a, b, { settle, bytesToFillBuffers = FILL_BYTES }) {
      const [near, far] = await connected(a, b, settle);
      const writing = outcome(near.write(new Uint8Array(bytesToFillBuffers)));
      await settle(far[Symbol.asyncDispose]());
      expect((await settle(writing)) === 'rejected', 'the write went on');
    },
  },
  {
    name: 'writing after closeWrite fails',
    async run(a, b, { settle }) {
      const [near] = await connected(a, b, settle);
      await settle(near.closeWrite());
      await settle(near.closeWrite());
      expect((await outcome(near.write(Uint8Array.of(1)))) === 'rejected', 'the write was taken');
    },
  },
  {
    name: 'dialling an address where nobody listens fails',
    async run(a, _b, { refused, settle }) {
      const failure = await settle(failureOf(a.dial(refused, { timeoutMs: 5000 })));
      expect(codeOf(failure) === 'ML_TRANSPORT_DIAL', `failed with ${String(failure)}`);
      expect(reasonOf(failure) === 'refused', `the reason is ${reasonOf(failure)}`);
      expect(String(failure).includes('nobody listens there'), `the text is ${String(failure)}`);
    },
  },
  {
    name: 'dialling an address that does not answer fails after the time limit',
    async run(a, _b, { silent, settle }) {
      if (silent === undefined) return;
      const failure = await settle(failureOf(a.dial(silent, { timeoutMs: 50 })));
      expect(reasonOf(failure) === 'timeout', `failed with ${String(failure)}`);
    },
  },
  {
    name: 'dialling a host name fails',
    async run(a, _b, { settle }) {
      const to = { host: 'not an ip', port: 1 };
      const failure = await settle(failureOf(a.dial(to, { timeoutMs: 50 })));
      expect(reasonOf(failure) === 'invalid', `failed with ${String(failure)}`);
    },
  },
  {
    name: 'an aborted dial rejects with the reason of its signal',
    async run(a, b, { settle }) {
      await open(b);
      const reason = new TypeError('enough');
      const before = AbortSignal.abort(reason);
      const early = a.dial(b.advertised, { timeoutMs: 0, signal: before });
      expect((await settle(failureOf(early))) === reason, 'an early abort lost its reason');
      const controller = new AbortController();
      const dial = a.dial(b.advertised, { timeoutMs: 0, signal: controller.signal });
      const failure = failureOf(dial);
      controller.abort(reason);
      expect((await settle(failure)) === reason, 'a late abort lost its reason');
    },
  },
  {
    name: '30 streams at once do not mix',
    async run(a, b, { settle }) {
      await open(b, {
        onStream: (stream) => {
          echo(stream).catch(() => {}); // the dialling side is what is tested
        },
      });
      const answers = Array.from({ length: 30 }, async (_, at) => {
        const stream = await a.dial(b.advertised, { timeoutMs: 10_000 });
        await stream.write(Uint8Array.of(at));
        await stream.closeWrite();
        const answer = await readAll(stream);
        await stream[Symbol.asyncDispose]();
        return answer[0];
      });
      const got = await settle(Promise.all(answers));
      expect(
        got.every((value, at) => value === at),
        'an answer came back on another stream',
      );
    },
  },
  {
    name: 'a stream for messages reaches only those who take messages',
    async run(a, b, { settle }) {
      const taken = new Deferred<Stream>();
      const inbox = await open(a);
      await b.listen({
        onPacket: () => {},
        onStream: () => {},
        onMessages: (stream) => taken.resolve(stream),
      });
      const near = await settle(a.dial(b.advertised, { type: 'messages', timeoutMs: 5000 }));
      await settle(near.write(Uint8Array.of(5, 6)));
      await settle(near.closeWrite());
      expectBytes(await settle(readAll(await settle(taken.promise))), Uint8Array.of(5, 6));
      const refused = await settle(b.dial(a.advertised, { type: 'messages', timeoutMs: 5000 }));
      await settle(outcome(readAll(refused)));
      expect(inbox.count === 0, 'it came as a stream of gossip');
    },
  },
  {
    name: 'a transport may be closed twice, and then neither sends nor dials',
    async run(a, b, { settle, rest }) {
      const inbox = await open(b);
      await settle(Promise.all([a[Symbol.asyncDispose](), a[Symbol.asyncDispose]()]));
      await settle(a[Symbol.asyncDispose]());
      a.sendPacket(b.advertised, Uint8Array.of(1));
      const failure = await settle(failureOf(a.dial(b.advertised, { timeoutMs: 1000 })));
      expect(reasonOf(failure) === 'closed', `failed with ${String(failure)}`);
      await rest();
      expect(inbox.count === 0, 'a closed transport sent a packet');
    },
  },
  {
    name: 'nothing is delivered after closing',
    async run(a, b, { settle, rest }) {
      const inbox = await open(b);
      a.sendPacket(b.advertised, Uint8Array.of(1));
      await settle(inbox.packet());
      const { count } = inbox;
      await settle(b[Symbol.asyncDispose]());
      a.sendPacket(b.advertised, Uint8Array.of(2));
      const failure = await settle(failureOf(a.dial(b.advertised, { timeoutMs: 1000 })));
      expect(codeOf(failure) === 'ML_TRANSPORT_DIAL', `failed with ${String(failure)}`);
      await rest();
      expect(inbox.count === count, 'something was delivered after closing');
    },
  },
  {
    name: 'closing a transport breaks its streams',
    async run(a, b, { settle }) {
      const [near, far] = await connected(a, b, settle);
      const reading = outcome(readAll(near));
      await settle(b[Symbol.asyncDispose]());
      await settle(reading);
      expect((await outcome(far.write(Uint8Array.of(1)))) === 'rejected', 'its side lived on');
    },
  },
  {
    name: 'closing one transport does not disturb others',
    async run(a, b, { settle, pair }) {
      const [c, d] = await pair();
      await settle(a[Symbol.asyncDispose]());
      await settle(b[Symbol.asyncDispose]());
      const inbox = await open(d);
      c.sendPacket(d.advertised, Uint8Array.of(9));
      expectBytes((await settle(inbox.packet())).bytes, Uint8Array.of(9));
      await settle(c[Symbol.asyncDispose]());
      await settle(d[Symbol.asyncDispose]());
    },
  },
];

/** Reads a stream to its end. */
async function readAll(stream: Stream): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of stream.source) chunks.push(chunk);
  return concatBytes(chunks);
}

async function countAll(stream: Stream): Promise<number> {
  let length = 0;
  for await (const chunk of stream.source) length += chunk.length;
  return length;
}

async function echo(stream: Stream): Promise<void> {
  for await (const chunk of stream.source) await stream.write(chunk);
  await stream.closeWrite();
  await stream[Symbol.asyncDispose]();
}

/** What arrives at one transport. */
class Inbox implements TransportHandler {
  count = 0;
  readonly #packets: Packet[] = [];
  readonly #streams: Stream[] = [];
  readonly #wakeUps: (() => void)[] = [];
  readonly #own: Partial<TransportHandler>;

  constructor(own: Partial<TransportHandler>) {
    this.#own = own;
  }

  onPacket(packet: Packet): void {
    this.count++;
    this.#packets.push(packet);
    this.#wake();
  }

  onStream(stream: Stream): void {
    this.count++;
    if (this.#own.onStream !== undefined) {
      this.#own.onStream(stream);
      return;
    }
    this.#streams.push(stream);
    this.#wake();
  }

  packet(): Promise<Packet> {
    return this.#take(this.#packets);
  }

  stream(): Promise<Stream> {
    return this.#take(this.#streams);
  }

  async #take<T>(from: T[]): Promise<T> {
    for (;;) {
      const next = from.shift();
      if (next !== undefined) return next;
      const woken = new Deferred<void>();
      this.#wakeUps.push(() => woken.resolve());
      await woken.promise;
    }
  }

  #wake(): void {
    for (const wake of this.#wakeUps.splice(0)) wake();
  }
}

async function open(transport: Transport, own: Partial<TransportHandler> = {}): Promise<Inbox> {
  const inbox = new Inbox(own);
  await transport.listen(inbox);
  return inbox;
}

async function connected(
  a: Transport,
  b: Transport,
  settle: ConformanceTools['settle'],
): Promise<readonly [near: Stream, far: Stream]> {
  const inbox = await open(b);
  const near = await settle(a.dial(b.advertised, { timeoutMs: 5000 }));
  return [near, await settle(inbox.stream())];
}

async function outcome(promise: Promise<unknown>): Promise<'resolved' | 'rejected'> {
  return (await failureOf(promise)) === undefined ? 'resolved' : 'rejected';
}

async function failureOf(promise: Promise<unknown>): Promise<unknown> {
  try {
    await promise;
    return undefined;
  } catch (error) {
    return error;
  }
}

function codeOf(value: unknown): string | undefined {
  return MlError.is(value) ? value.code : undefined;
}

function reasonOf(value: unknown): string | undefined {
  return value instanceof DialError ? value.reason : undefined;
}

/** Bytes in which every block of 64 KiB is different. */
function pattern(length: number): Uint8Array {
  const block = Uint8Array.from({ length: 64 * 1024 }, (_, at) => (at ^ (at >> 8)) & 0xff);
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; at += block.length) {
    bytes.set(block, at);
    bytes[at] = at >> 16;
  }
  return bytes;
}

function expectBytes(got: Uint8Array, wanted: Uint8Array): void {
  expect(
    Buffer.compare(got, wanted) === 0,
    `the ${got.length} bytes that arrived are not the ${wanted.length} bytes that were sent`,
  );
}

function expect(condition: boolean, otherwise: string): void {
  if (!condition) throw new ConformanceError(otherwise);
}
