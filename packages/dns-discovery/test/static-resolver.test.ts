import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { DnsQueryError } from '../src/index.ts';
import { StaticResolver } from '../src/static-resolver.ts';

function zone(): StaticResolver {
  const resolver = new StaticResolver({ random: new VirtualRuntime({ seed: 1n }).random });
  resolver.setAddresses('Host.Test.', ['10.0.0.1']);
  return resolver;
}

test('names are the same in upper and lower case, with and without a dot at the end', async () => {
  expect(await zone().lookupAddresses('hOST.tEST', {})).toEqual(['10.0.0.1']);
});

test('records can change between lookups', async () => {
  const resolver = zone();
  resolver.setAddresses('host.test', ['10.0.0.2']);
  expect(await resolver.lookupAddresses('host.test', {})).toEqual(['10.0.0.2']);
});

test('an IP needs no record', async () => {
  expect(await zone().lookupAddresses('10.1.1.1', {})).toEqual(['10.1.1.1']);
  expect(await zone().lookupAddresses('[::1]', {})).toEqual(['::1']);
});

test('a fault can affect all names until it is healed', async () => {
  const resolver = zone();
  resolver.fail('*', 'servfail');
  await expect(resolver.lookupAddresses('host.test', {})).rejects.toThrow(DnsQueryError);
  await expect(resolver.lookupSrv('host.test', {})).rejects.toThrow(DnsQueryError);
  resolver.heal('*');
  expect(await resolver.lookupSrv('host.test', {})).toEqual([]);
});

test('a lookup without an answer gets one when its name is healed', async () => {
  const resolver = zone();
  resolver.fail('host.test', 'hang');
  const answer = resolver.lookupAddresses('host.test', {});
  resolver.heal('host.test');
  expect(await answer).toEqual(['10.0.0.1']);
});

test('a lookup without an answer ends when its signal fires', async () => {
  const resolver = zone();
  resolver.fail('host.test', 'hang');
  const abort = new AbortController();
  const answer = resolver.lookupAddresses('host.test', { signal: abort.signal });
  const reason = new TypeError('stop');
  abort.abort(reason);
  await expect(answer).rejects.toBe(reason);
});
