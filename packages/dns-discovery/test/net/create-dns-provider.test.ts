import { expect, test } from 'vitest';
import { createDnsProvider } from '../../src/node.ts';

test('one call makes a provider that asks the DNS of the system', async () => {
  const { addresses } = await createDnsProvider().resolve(['dns+localhost:80', '10.0.0.1:80']);
  expect(addresses).toContain('10.0.0.1:80');
  expect(addresses.some((address) => /^(127\.0\.0\.1|\[::1\]):80$/.test(address))).toBe(true);
});

test('a mistake in the options is named, with the option that was meant', () => {
  const create = (options: object) => createDnsProvider(options);
  expect(() => create({ server: [] })).toThrow('unknown option "server", did you mean "servers"?');
});

test('console can be the log', async () => {
  const lines: unknown[] = [];
  const take = (message: unknown) => void lines.push(message);
  const resolver = { lookupAddresses: async () => [], lookupSrv: async () => [] };
  const dns = createDnsProvider({ resolver, log: { info: take, warn: take, error: take } });
  expect((await dns.resolve(['dns+nobody:80'])).notFound).toEqual(['dns+nobody:80']);
  expect(lines).toEqual(['dns name not found']);
});

test('one string is a list of entries, not of characters', async () => {
  const { addresses } = await createDnsProvider().resolve('10.0.0.1:7946, [::1]:7946');
  expect(addresses).toEqual(['10.0.0.1:7946', '[::1]:7946']);
});
