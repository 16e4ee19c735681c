import { expect, test } from 'vitest';
import { createDnsProvider } from '../../src/node.ts';
import { dnsServer, RCODE, srv } from '../support/dns-server.ts';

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
