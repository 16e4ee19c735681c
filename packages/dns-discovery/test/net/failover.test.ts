import { expect, test } from 'vitest';
import { createDnsProvider } from '../../src/node.ts';
import { a, aaaa, dnsServer, RCODE, srv, TYPE } from '../support/dns-server.ts';

const zone = ({ name }) => ({ records: [srv(name, '10.0.0.1', 7946)] });

async function resolve(first, second, options) {
  await using one = await dnsServer(first);
  await using two = await dnsServer(second);
  const servers = [one.address, two.address];
  return await createDnsProvider({ servers, log: false, ...options }).resolve(['dnssrv+web.test.']);
}

// D-16 D-30
test.each([
  ['refuses', { rcode: RCODE.REFUSED }],
  ['fails', { rcode: RCODE.SERVFAIL }],
  ['does not recurse', { isReferral: true }],
  ['is silent', undefined],
])(
  'the second name server is asked, long before the timeout, if the first %s',
  async (_, answer) => {
    const { addresses } = await resolve(() => answer, zone, { timeoutMs: 3_600_000 });
    expect(addresses).toEqual(['10.0.0.1:7946']);
  },
);

test.concurrent.each([
  ['A records', TYPE.A, { records: [a('web.test', '10.0.0.1')] }, ['10.0.0.1:1']],
  ['AAAA records', TYPE.AAAA, { records: [aaaa('web.test', [0xfd00, 1])] }, ['[fd00:1::]:1']],
  ['"no such name" for A', TYPE.A, { rcode: RCODE.NXDOMAIN }, []],
])(
  'an answer with %s does not wait for the dropped query of the other type, D-32',
  async (_, type, answer, addresses) => {
    await using server = await dnsServer((question) =>
      question.type === type ? answer : undefined,
    );
    const provider = createDnsProvider({
      servers: [server.address],
      log: false,
      timeoutMs: 3_600_000,
    });
    expect(await provider.resolve(['dns+web.test.:1'])).toMatchObject({ addresses, failures: [] });
  },
);

test.concurrent('quick AAAA records do not displace A records that take a second, D-32', async () => {
  let queries = 0;
  await using server = await dnsServer(({ name, type }) => {
    if (type === TYPE.AAAA) return { records: [aaaa(name, [0xfd00, 1])] };
    return ++queries > 1 ? { records: [a(name, '10.0.0.1')] } : undefined;
  });
  const provider = createDnsProvider({ servers: [server.address], log: false, timeoutMs: 800 });
  expect((await provider.resolve(['dns+web.test.:1'])).addresses).toContain('10.0.0.1:1');
});
