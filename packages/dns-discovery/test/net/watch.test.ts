import { silentLogger } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { expect, onTestFinished, test } from 'vitest';
import { DnsProvider } from '../../src/index.ts';
import { nodeResolver } from '../../src/node.ts';
import { DEFAULT_KEEP_LAST_GOOD_MS } from '../../src/provider.ts';
import { dnsServer, RCODE, TYPE } from '../support/dns-server.ts';

const ADDRESSES = { A: '10.0.0.1:80', AAAA: '[fd00::1]:80' };
const srvTo = (target) => Buffer.concat([Buffer.of(0, 0, 0, 0, 0, 80), Buffer.from(`${target}\0`)]);

/** The server answers SERVFAIL for a type that `zone` lacks. */
async function watching(entry) {
  const zone = new Map([
    [TYPE.A, [Buffer.of(10, 0, 0, 1)]],
    [TYPE.AAAA, [Buffer.from(`fd${'1'.padStart(30, '0')}`, 'hex')]],
    [TYPE.SRV, [srvTo('\x03web\x04test')]],
  ]);
  const server = await dnsServer(({ name, type }) =>
    zone.has(type)
      ? { records: zone.get(type).map((data) => ({ name, type, data })) }
      : { rcode: RCODE.SERVFAIL },
  );
  onTestFinished(() => server[Symbol.asyncDispose]());
  const { timers, random } = nodeRuntime();
  const clock = { ms: 0, now: () => clock.ms };
  const resolver = nodeResolver({ random, servers: [server.address] });
  const dns = new DnsProvider({ resolver, runtime: { clock, timers, log: silentLogger } });
  const changes = dns.watch([entry], { intervalMs: 1 });
  return { zone, clock, dns, next: async () => (await changes.next()).value };
}

test.each([
  ['dns+web.test.:80', 'A', 'AAAA'],
  ['dns+web.test.:80', 'AAAA', 'A'],
  ['dnssrv+web.test.', 'A', 'AAAA'],
])(
  'a watch of %s keeps the addresses of a failing %s query until they expire',
  async (entry, type, other) => {
    const { zone, clock, dns, next } = await watching(entry);
    await Promise.all([next(), dns.resolve([entry])]);
    zone.delete(TYPE[type]);
    expect(await next()).toMatchObject({ removed: [], failures: [{ spec: entry }] });
    expect(await dns.resolve([entry])).toMatchObject({
      addresses: [ADDRESSES[other]],
      failures: [],
    });
    clock.ms = DEFAULT_KEEP_LAST_GOOD_MS;
    expect((await next()).removed).toEqual([ADDRESSES[type]]);
  },
);

test('a family without records goes at once, and its later failure is not reported', async () => {
  const { zone, next } = await watching('dns+web.test.:80');
  await next();
  zone.set(TYPE.AAAA, []);
  expect(await next()).toMatchObject({ removed: [ADDRESSES.AAAA], failures: [] });
  zone.set(TYPE.A, [Buffer.of(10, 0, 0, 2)]).delete(TYPE.AAAA);
  expect(await next()).toMatchObject({ addresses: ['10.0.0.2:80'], failures: [] });
});

test.each(['dnssrv', 'dnssrvnoa'])(
  'the SRV target "." removes the addresses of %s at once',
  async (prefix) => {
    const { zone, next } = await watching(`${prefix}+web.test.`);
    const { addresses } = await next();
    zone.set(TYPE.SRV, [srvTo('')]);
    expect(await next()).toMatchObject({ addresses: [], removed: addresses, failures: [] });
  },
);
