import { describe, expect, test } from 'vitest';
import type { Delegate, Delegates } from '../../src/delegate.ts';
import { encodeMessage, encodeStreamMessage, StreamDecoder } from '../../src/wire/index.ts';
import { fromHex, toHex, vector } from '../vectors/load.ts';
import { ack, alive, Harness, type HarnessOptions, ipBytes, ping, suspect } from './harness.ts';

const PING_42 = ping(42);

/** A delegate that returns each message in `waiting` once. `calls` has the arguments of its calls. */
function broadcaster(): {
  readonly delegate: Delegate;
  readonly waiting: string[];
  readonly calls: string[];
} {
  const calls: string[] = [];
  const waiting: string[] = [];
  const delegate: Delegate = {
    localMeta: () => new Uint8Array(0),
    onMessage: () => {},
    broadcasts: (overhead, limit) => {
      calls.push(`${overhead}/${limit}`);
      return waiting.splice(0).map((text) => new TextEncoder().encode(text));
    },
    localState: () => new TextEncoder().encode('STATE'),
    mergeRemoteState: () => {},
  };
  return { delegate, waiting, calls };
}

function withMeta(meta: string): Delegate {
  return { ...broadcaster().delegate, localMeta: () => new TextEncoder().encode(meta) };
}

function packetIn(name: string): Uint8Array {
  const { packetIn: hex } = vector(name).input;
  return fromHex(String(hex));
}

/** A core without waiting broadcasts. */
function quiet(options: HarnessOptions = {}): Harness {
  const harness = new Harness(options);
  harness.drainQueue();
  return harness;
}

function sentHex(harness: Harness): readonly string[] {
  return harness.sent().map((packet) => toHex(packet.bytes));
}

describe('the core sends the same bytes as memberlist', () => {
  test('flow/ack-with-piggyback: an ack with a broadcast, sent to the source address in the ping', () => {
    const harness = new Harness({ delegates: { delegate: withMeta('zone-a') } });
    harness.packet(packetIn('flow/ack-with-piggyback'));
    const [sent] = harness.sent();
    expect(toHex(sent?.bytes ?? new Uint8Array(0))).toBe(vector('flow/ack-with-piggyback').hex);
    expect(sent?.to).toBe('10.0.0.2:7946');
  });

  test('flow/ack-alone: only the ack if no broadcasts wait', () => {
    const harness = quiet();
    harness.packet(packetIn('flow/ack-alone'));
    expect(sentHex(harness)).toEqual([vector('flow/ack-alone').hex]);
  });

  test('flow/ack-with-user-broadcasts: broadcasts of the application fill the rest of the packet', () => {
    const { delegate, waiting, calls } = broadcaster();
    const harness = quiet({ delegates: { delegate } });
    calls.length = 0;
    waiting.push('hello', 'world!');
    harness.packet(packetIn('flow/ack-with-user-broadcasts'));
    expect(calls).toEqual(['3/1380']);
    expect(sentHex(harness)).toEqual([vector('flow/ack-with-user-broadcasts').hex]);
  });

  test('flow/indirect-forwarded-ping: a ping for another member has our own sequence number and source', () => {
    const harness = quiet();
    harness.packet(packetIn('flow/indirect-forwarded-ping'));
    const [sent] = harness.sent();
    expect(sent?.to).toBe('10.0.0.3:7946');
    expect(toHex(sent?.bytes ?? new Uint8Array(0))).toBe(
      vector('flow/indirect-forwarded-ping').hex,
    );
  });

  test('flow/nack: sent if the target does not answer within our own probe timeout', () => {
    const harness = quiet();
    harness.packet(packetIn('flow/indirect-forwarded-ping'));
    harness.effects();
    harness.advance(499);
    expect(harness.sent()).toEqual([]);
    harness.advance(1);
    const [sent] = harness.sent();
    expect(sent?.to).toBe('10.0.0.9:7947');
    expect(toHex(sent?.bytes ?? new Uint8Array(0))).toBe(vector('flow/nack').hex);
  });

  test('flow/user-besteffort-crc: a checksum for members that understand protocol version 5', () => {
    const harness = quiet();
    harness.receive(alive('b'));
    harness.effects();
    const [to] = harness.core.members().filter((member) => member.name === 'node-b');
    harness.run((core) => to && core.sendUserMessage(to, new TextEncoder().encode('hi')));
    expect(sentHex(harness)).toEqual([vector('flow/user-besteffort-crc').hex]);
  });

  test('flow/user-toaddress-nocrc: no checksum for unknown members', () => {
    const harness = quiet();
    const to = { ...harness.core.self, name: 'stranger' };
    harness.run((core) => core.sendUserMessage(to, new TextEncoder().encode('hi')));
    expect(sentHex(harness)).toEqual([vector('flow/user-toaddress-nocrc').hex]);
  });

  test('flow/pushpull-response: our state without the joining member, and its join flag', () => {
    const harness = quiet({ delegates: { delegate: withMeta('zone-a') } });
    harness.receive(alive('b'));
    const state = harness.run((core, now) => core.localState(now, true));
    expect(toHex(encodeStreamMessage(state, { compress: false }))).toBe(
      vector('flow/pushpull-response').hex,
    );
  });

  test('flow/tcp-ping-ack: an ack on a stream never has a payload', () => {
    const delegates = {
      ping: { ackPayload: () => new TextEncoder().encode('no'), onPingComplete: () => {} },
    };
    const harness = quiet({ delegates });
    const decoder = new StreamDecoder({ expectLabel: true, label: '', skipLabelCheck: false });
    const { streamIn } = vector('flow/tcp-ping-ack').input;
    const request = decoder.push(fromHex(String(streamIn)));
    if (request.type !== 'message' || request.message.type !== 'ping') {
      throw new RangeError('the test vector has no ping');
    }
    const answer = harness.core.answerStreamPing(request.message, { host: '10.0.0.2', port: 7946 });
    expect(answer && toHex(encodeStreamMessage(answer, { compress: false }))).toBe(
      vector('flow/tcp-ping-ack').hex,
    );
  });

  test('flow/ack-with-leave: the leave message replaces our alive message', () => {
    const harness = new Harness();
    harness.run((core, now) => core.leave(now, () => {}));
    harness.receive(PING_42);
    expect(sentHex(harness)).toEqual([vector('flow/ack-with-leave').hex]);
  });

  test('flow/ack-with-payload: the ack has the payload of the ping delegate', () => {
    const delegates = {
      ping: { ackPayload: () => new TextEncoder().encode('rttpayload'), onPingComplete: () => {} },
    };
    const harness = quiet({ delegates });
    harness.packet(packetIn('flow/ack-with-payload'));
    expect(sentHex(harness)).toEqual([vector('flow/ack-with-payload').hex]);
  });

  test('who only wants to know round trips changes no byte of an ack', () => {
    const ackWith = (delegates: Delegates) => {
      const harness = quiet({ delegates });
      harness.packet(packetIn('flow/ack-with-payload'));
      return sentHex(harness);
    };
    expect(ackWith({ ping: { onPingComplete: () => {} } })).toEqual(ackWith({}));
  });

  test('flow/probe-ping: the first probe of an alive member', () => {
    const harness = quiet({ config: { probeIntervalMs: 1000 } });
    harness.receive(alive('c'));
    harness.drainQueue();
    harness.advance(1000);
    const [sent] = harness.sent();
    expect(sent?.to).toBe('10.0.0.3:7946');
    expect(toHex(sent?.bytes ?? new Uint8Array(0))).toBe(vector('flow/probe-ping').hex);
  });

  test('flow/tcp-fallback-ping: the same ping again over a stream if there was no answer', () => {
    const harness = quiet({ config: { probeIntervalMs: 1000 } });
    harness.receive(alive('c'));
    harness.drainQueue();
    harness.advance(1500);
    const [ping] = harness.effects().filter((effect) => effect.type === 'streamPing');
    expect(ping && toHex(encodeStreamMessage(ping.message, { compress: false }))).toBe(
      vector('flow/tcp-fallback-ping').hex,
    );
  });

  test('flow/probe-suspect: a ping, our suspect message and a checksum, without broadcasts', () => {
    const harness = quiet({ config: { probeIntervalMs: 1000 } });
    harness.receive(alive('b'), suspect('b'));
    harness.advance(1000);
    const [sent] = harness.sent();
    expect(sent?.to).toBe('10.0.0.2:7946');
    expect(toHex(sent?.bytes ?? new Uint8Array(0))).toBe(vector('flow/probe-suspect').hex);
  });

  test('flow/refute: the new alive message replaces the old one', () => {
    const harness = new Harness();
    harness.receive(suspect('a', 5));
    harness.receive(PING_42);
    expect(sentHex(harness)).toEqual([vector('flow/refute').hex]);
  });

  test('flow/gossip-single: a single message is not put into a compound', () => {
    const { delegate, waiting, calls } = broadcaster();
    const harness = quiet({ config: { gossipIntervalMs: 200 }, delegates: { delegate } });
    harness.receive(alive('b'));
    harness.drainQueue();
    waiting.push('solo');
    calls.length = 0;
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(0);
    expect(sentHex(harness)).toEqual([vector('flow/gossip-single').hex]);
    expect(calls).toEqual(['3/1398']);
  });

  test('flow/gossip-large-split-small: a message too long for a compound is sent alone, and first', () => {
    const { delegate, waiting } = broadcaster();
    const harness = quiet({
      config: { gossipIntervalMs: 200 },
      delegates: { delegate },
      maxPacketBytes: 10 * 1024 * 1024,
    });
    harness.receive(alive('b'));
    harness.drainQueue();
    waiting.push('L'.repeat(65_535), 'small');
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(200);
    const [large, small] = harness.sent();
    expect(large?.messages).toMatchObject([{ type: 'user' }]);
    expect(toHex(small?.bytes ?? new Uint8Array(0))).toBe(
      vector('flow/gossip-large-split-small').hex,
    );
  });

  test('flow/gossip-crc and gossip-nocrc-pmax4: a checksum only for members that understand it', () => {
    const versions = Uint8Array.of(1, 4, 2, 0, 0, 0);
    const old = new Harness({ config: { gossipIntervalMs: 200 } });
    old.receive(alive('b', 1, { versions }));
    old.advance(200);
    expect(sentHex(old)).toEqual([vector('flow/gossip-nocrc-pmax4').hex]);

    const fresh = new Harness({ config: { gossipIntervalMs: 200 } });
    fresh.receive(alive('b'));
    fresh.advance(200);
    const [hex] = sentHex(fresh);
    expect(hex?.slice(0, 2)).toBe('0c');
    expect(hex?.slice(10)).toBe(
      vector('flow/gossip-nocrc-pmax4').hex.replace('a6010402000000', 'a6010502000000'),
    );
  });

  test('flow/uncompressed-packet and compressed-crc-packet: packets are compressed only if they become shorter', () => {
    const harness = quiet({ config: { compression: true } });
    harness.receive(alive('b'));
    harness.effects();
    const to = harness.core.member('node-b') ?? harness.core.self;
    const send = (message: string): void =>
      harness.run((core) => core.sendUserMessage(to, new TextEncoder().encode(message)));
    send('short');
    expect(sentHex(harness).map((hex) => hex.slice(10))).toEqual([
      vector('flow/uncompressed-packet').hex,
    ]);
    const { message } = vector('flow/compressed-crc-packet').input;
    send(String(message));
    expect(sentHex(harness)).toEqual([vector('flow/compressed-crc-packet').hex]);
  });

  test('flow/label-packet: every packet has the label', () => {
    const harness = new Harness({ config: { label: 'prod' } });
    const to = { ...harness.core.self, name: 'stranger' };
    harness.run((core) => core.sendUserMessage(to, new TextEncoder().encode('x')));
    expect(sentHex(harness)).toEqual([vector('flow/label-packet').hex]);
  });
});

test('the ack for an indirect ping has the sequence number of that request and no payload', () => {
  const harness = quiet();
  harness.packet(packetIn('flow/indirect-forwarded-ping'));
  harness.effects();
  harness.receive({ type: 'ack', seqNo: 1, payload: new TextEncoder().encode('secret') });
  const [sent] = harness.sent();
  expect(sent?.to).toBe('10.0.0.9:7947');
  expect(sent?.messages).toEqual([ack(7)]);
  harness.advance(1000);
  expect(harness.sent()).toEqual([]);
});

test('an indirect ping for port 0 goes to our own default port', () => {
  const harness = quiet({ config: { defaultPort: 7000 } });
  harness.packet(
    encodeMessage({
      type: 'indirectPing',
      seqNo: 1,
      target: ipBytes('10.0.0.3'),
      port: 0,
      node: 'node-c',
      nack: false,
      sourceAddr: undefined,
      sourcePort: 0,
      sourceNode: '',
    }),
  );
  expect(harness.sent().map((packet) => packet.to)).toEqual(['10.0.0.3:7000']);
});
