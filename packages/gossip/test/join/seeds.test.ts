import type { Resolver } from '@ml/dns-discovery';
import { StaticResolver } from '@ml/dns-discovery/testing';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { seedIps, withSkippedPorts } from '../../src/join/advertise.ts';
import { Seeds } from '../../src/join/seeds.ts';

test.each(['dns+shop:7946', 'shop'])(
  'the view of %s tells a failed lookup from an empty answer',
  async (entry) => {
    const runtime = new VirtualRuntime({ seed: 1 });
    const resolver = new StaticResolver({ random: runtime.random });
    const seeds = Seeds.detached({ entries: [entry], defaultPort: 7946, resolver, runtime });
    const lookUp = () => runtime.settle(seeds.lookUp({ timeoutMs: 1000 }));
    expect(await lookUp()).toEqual({ addresses: [], failures: [], notFound: [entry] });

    resolver.setAddresses('shop', ['10.0.0.1', 'FD00:0::1']);
    const { addresses, ...problems } = await lookUp();
    expect(addresses).toEqual(['10.0.0.1:7946', '[fd00::1]:7946']);
    expect(problems).toEqual({ failures: [], notFound: [] });

    for (const fault of ['servfail', 'hang'] as const) {
      resolver.fail('shop', fault);
      const view = await lookUp();
      expect(view).toMatchObject({ failures: [expect.any(Error)], notFound: [] });
      expect(view.addresses).toBe(addresses);
    }
  },
);

test('the seeds are the IPs of all entries that DNS answers within 2 seconds', async () => {
  const runtime = new VirtualRuntime({ seed: 1 });
  const dns = new StaticResolver({ random: runtime.random });
  dns.setAddresses('shop.test', ['10.0.0.1', 'fd00::1']);
  dns.setAddresses('web-2', ['10.0.0.2']);
  const resolver: Resolver = {
    lookupAddresses: (host, wait) =>
      host === 'silent.test' ? new Promise(() => {}) : dns.lookupAddresses(host, wait),
    lookupSrv: (name, wait) => dns.lookupSrv(name, wait),
  };
  const join = ['dns+shop.test:7946,web-2', 'silent.test:7946', 'unknown', '[fd00::3]:7946'];
  const startedAt = runtime.clock.now();
  const ips = await runtime.settle(seedIps(join, { runtime, resolver }));
  expect(ips).toEqual(['10.0.0.1', 'fd00::1', '10.0.0.2', 'fd00::3']);
  expect(runtime.clock.now() - startedAt).toBe(2000);
});

test.each([
  [['a:7946', 'a:7947'], 7947, []],
  [['a:7946', 'a:7947'], 7949, ['a:7948', 'a:7949']],
  [['dns+shop:7946', '[::1]:7946'], 7947, ['dns+shop:7947', '[::1]:7947']],
  [['a:9000', 'dnssrv+shop'], 7948, []],
])('a member that joins %j and listens on %i also tries %j', (entries, own, added) => {
  expect(withSkippedPorts(entries, { first: 7946, own })).toEqual([...entries, ...added]);
});
