import type { ConformanceCase } from './case.ts';
import {
  codeOf,
  connected,
  expect,
  expectBytes,
  failureOf,
  open,
  outcome,
  readAll,
  reasonOf,
} from './helpers.ts';

/** Closing a transport. */
export const closingCases: readonly ConformanceCase[] = [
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
