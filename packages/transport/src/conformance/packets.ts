import { formatIp } from '../ip.ts';
import type { ConformanceCase } from './case.ts';
import { expect, expectBytes, open, pattern } from './helpers.ts';

/**
 * The number of packets that are sent at once. A transport may drop a packet that has to wait for a free *writer*, a
 * slot for one packet that is being sent. dskit's transport has three writers by default, so every packet of this burst
 * must arrive.
 */
const BURST = 3;
const MAX_RESTS = 150;

/** The advertised address, and packets. */
export const packetCases: readonly ConformanceCase[] = [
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
    name: 'a packet of the largest size, or of 5 MiB, arrives whole',
    async run(a, b, { settle }) {
      const inbox = await open(b);
      const bytes = pattern(Math.min(a.maxPacketBytes, 5 * 1024 * 1024));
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
    name: `${BURST} packets sent at once all arrive, in any order`,
    async run(a, b, { settle, rest }) {
      const inbox = await open(b);
      for (let at = 0; at < BURST; at++) a.sendPacket(b.advertised, Uint8Array.of(at));
      for (let rests = 0; inbox.count < BURST && rests < MAX_RESTS; rests++) await rest();
      expect(inbox.count === BURST, `${inbox.count} of ${BURST} packets have arrived`);
      const seen = new Set<number | undefined>();
      for (let at = 0; at < BURST; at++) seen.add((await settle(inbox.packet())).bytes[0]);
      expect(
        seen.size === BURST && !seen.has(undefined),
        'a packet came twice, or without its byte',
      );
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
];
