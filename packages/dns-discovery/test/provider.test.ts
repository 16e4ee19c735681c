import { memoryMetrics, type Registerer } from '@ml/metrics';
import { recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { describe, expect, test } from 'vitest';
import { DnsLookupError, DnsProvider } from '../src/index.ts';
import { DEFAULT_KEEP_LAST_GOOD_MS } from '../src/provider.ts';
import { StaticResolver } from '../src/static-resolver.ts';

interface Fixture {
  readonly runtime: VirtualRuntime;
  readonly zone: StaticResolver;
  readonly provider: DnsProvider;
}

function fixture(options: { keepLastGoodMs?: number; metrics?: Registerer } = {}): Fixture {
  const runtime = new VirtualRuntime({ seed: 1n });
  const zone = new StaticResolver({ random: runtime.random });
  zone.setAddresses('a.test', ['10.0.0.1']);
  zone.setAddresses('b.test', ['10.0.0.2', '10.0.0.1']);
  return { runtime, zone, provider: new DnsProvider({ resolver: zone, runtime, ...options }) };
}

const A = 'dns+a.test:1';
const B = 'dns+b.test:1';

describe('a provider', () => {
  test('looks up entries with a prefix, returns the others as they are, and drops duplicates', async () => {
    const { provider } = fixture();
    const { addresses, failures } = await provider.resolve([B, A, 'plain:1', A]);
    expect(addresses).toEqual(['10.0.0.2:1', '10.0.0.1:1', 'plain:1']);
    expect(failures).toEqual([]);
  });

  test('forgets entries that are missing in the latest call', async () => {
    const { provider, zone } = fixture();
    await provider.resolve([A, B]);
    await provider.resolve([A]);
    zone.fail('*', 'servfail');
    expect((await provider.resolve([A, B])).addresses).toEqual(['10.0.0.1:1']);
  });

  test('keeps the last addresses of an entry while its lookups fail', async () => {
    const { provider, zone, runtime } = fixture();
    await provider.resolve([A, B]);
    zone.fail('b.test', 'servfail');
    await runtime.runFor(10 * DEFAULT_KEEP_LAST_GOOD_MS);
    const { addresses, failures } = await provider.resolve([A, B]);
    expect(addresses).toEqual(['10.0.0.1:1', '10.0.0.2:1']);
    expect(failures.map((error) => [error.code, error.spec])).toEqual([['ML_DNS_LOOKUP', B]]);
  });

  test('logs a failure that goes on once a minute, and at once when addresses are lost', async () => {
    const log = recordingLogger();
    const runtime = new VirtualRuntime({ seed: 1n, log });
    const zone = new StaticResolver({ random: runtime.random });
    const provider = new DnsProvider({ resolver: zone, runtime });
    for (let second = 0; second < 120; second += 2) {
      await provider.resolve([A]);
      await runtime.runFor(2000);
    }
    expect(log.lines.map(({ message }) => message)).toEqual(Array(2).fill('dns name not found'));
    zone.setAddresses('a.test', ['10.0.0.1']);
    await provider.resolve([A]);
    zone.fail('*', 'servfail');
    await provider.resolve([A]);
    expect(log.lines.at(-1)).toMatchObject({
      message: 'dns lookup failed',
      fields: { kept: 1 },
    });
  });

  test('keeps the last addresses of a name for ten minutes after it is not found any more', async () => {
    const { provider, zone, runtime } = fixture();
    await provider.resolve([A]);
    zone.setAddresses('a.test', []);
    await runtime.runFor(DEFAULT_KEEP_LAST_GOOD_MS - 1);
    expect(await provider.resolve([A])).toEqual({
      addresses: ['10.0.0.1:1'],
      failures: [],
      notFound: [A],
    });
    await runtime.runFor(1);
    expect((await provider.resolve([A])).addresses).toEqual([]);
  });

  test('drops the addresses of a name at once if keepLastGoodMs is 0', async () => {
    const { provider, zone } = fixture({ keepLastGoodMs: 0 });
    await provider.resolve([A]);
    zone.setAddresses('a.test', []);
    expect((await provider.resolve([A])).addresses).toEqual([]);
  });

  test('returns an error for an entry that cannot be read, and looks up the others', async () => {
    const { provider } = fixture();
    const { addresses, failures } = await provider.resolve(['dns+noport', 'x+y', A]);
    expect(addresses).toEqual(['10.0.0.1:1']);
    expect(failures.map(({ spec }) => spec)).toEqual(['dns+noport', 'x+y']);
    expect(failures[0]).toBeInstanceOf(DnsLookupError);
    expect(failures[0]?.message).toMatch(/missing port/);
  });

  test('changes nothing if its signal fires', async () => {
    const { provider, zone } = fixture();
    await provider.resolve([A]);
    zone.fail('b.test', 'hang');
    const abort = new AbortController();
    const answer = provider.resolve([B], { signal: abort.signal });
    const reason = new TypeError('stop');
    abort.abort(reason);
    await expect(answer).rejects.toBe(reason);
    zone.fail('a.test', 'servfail');
    expect((await provider.resolve([A])).addresses).toEqual(['10.0.0.1:1']);
  });

  test('looks up host names without keeping the answer', async () => {
    const { provider, zone } = fixture();
    expect(await provider.lookupHost('b.test')).toEqual(['10.0.0.2', '10.0.0.1']);
    zone.fail('b.test', 'servfail');
    expect((await provider.resolve([B])).addresses).toEqual([]);
  });
});

describe('the metrics of a provider', () => {
  test('count lookups and failures of dynamic entries, and the addresses of each entry', async () => {
    const metrics = memoryMetrics();
    const { provider, zone } = fixture({ metrics });
    zone.fail('b.test', 'servfail');
    await provider.resolve([A, B, 'plain:1']);
    await provider.resolve([A, B]);
    expect(metrics.value('dns_lookups_total')).toBe(4);
    expect(metrics.value('dns_failures_total')).toBe(2);
    expect(metrics.series('dns_provider_results')).toEqual([
      { labels: { addr: A }, value: 1 },
      { labels: { addr: B }, value: 0 },
    ]);
  });
});

test('an SRV target that fails does not hide the others, D-34', async () => {
  const targets = Array.from({ length: 20 }, (_, at) => `t${at}`);
  const resolver = {
    lookupSrv: async () => targets.map((target) => ({ target, port: 1, priority: 0, weight: 1 })),
    async lookupAddresses(host: string) {
      if (host === 't0') throw new Error('SERVFAIL');
      return [`10.0.0.${host.slice(1)}`];
    },
  };
  const provider = new DnsProvider({ resolver, runtime: fixture().runtime });
  const { addresses, failures } = await provider.resolve(['dnssrv+web.test']);
  expect([addresses.length, failures.length]).toEqual([19, 1]);
});

test.each([
  ['dnssrv+s.test', '10.0.0.1:80'],
  ['dnssrv+s.test:9', '10.0.0.1:9'],
  ['dnssrvnoa+s.test', 'a.test:80'],
])('%s has its priority and weight, also while lookups fail', async (entry, address) => {
  const { provider, zone } = fixture();
  const record = { target: 'a.test', port: 80, priority: 3, weight: 7 };
  zone.setSrv('s.test', [record]);
  expect((await provider.resolve([entry, B])).srv).toEqual([{ address, ...record }]);
  zone.fail('*', 'servfail');
  expect((await provider.resolve([entry, B])).srv).toEqual([{ address, ...record }]);
});

describe('a watch', () => {
  test('yields what was added and removed, and nothing for another order', async () => {
    const { provider, zone, runtime } = fixture();
    const watch = provider.watch([B]);
    expect((await watch.next()).value).toMatchObject({
      added: ['10.0.0.2:1', '10.0.0.1:1'],
      removed: [],
    });
    const next = watch.next();
    zone.setAddresses('b.test', ['10.0.0.1', '10.0.0.2']);
    await runtime.runFor(60_000);
    zone.setAddresses('b.test', ['10.0.0.1', '10.0.0.3']);
    expect((await runtime.settle(next)).value).toMatchObject({
      addresses: ['10.0.0.1:1', '10.0.0.3:1'],
      added: ['10.0.0.3:1'],
      removed: ['10.0.0.2:1'],
    });
  });

  test('yields a new weight', async () => {
    const { provider, zone, runtime } = fixture();
    const watch = provider.watch(['dnssrv+s.test']);
    for (const weight of [1, 2]) {
      zone.setSrv('s.test', [{ target: 'a.test', port: 80, weight }]);
      expect((await runtime.settle(watch.next())).value.srv).toMatchObject([{ weight }]);
    }
  });

  test('reports an outage and keeps its addresses, whatever else the provider looks up', async () => {
    const { provider, zone, runtime } = fixture();
    const watch = provider.watch([A]);
    await watch.next();
    await provider.resolve([B]);
    zone.fail('*', 'servfail');
    expect((await runtime.settle(watch.next())).value).toMatchObject({
      addresses: ['10.0.0.1:1'],
      removed: [],
      failures: [{ spec: A }],
    });
  });

  test('ends during a lookup that hangs, by return() or its signal', async () => {
    const { provider, zone, runtime } = fixture();
    zone.fail('*', 'hang');
    const stop = new AbortController();
    const watch = provider.watch([A]);
    const reads = Promise.allSettled([
      watch.next(),
      provider.watch([A], { signal: stop.signal }).next(),
    ]);
    await runtime.runFor(10);
    stop.abort('stopped');
    await watch.return();
    expect(await reads).toMatchObject([{ value: { done: true } }, { reason: 'stopped' }]);
  });

  test.each([{ intervalMs: 0 }, { intervalMs: '5s' }, { interval: 1 }])('refuses %j', (options) => {
    expect(() => fixture().provider.watch([A], options)).toThrow('intervalMs');
  });
});

test('only the SRV target that fails keeps its addresses, under its current record', async () => {
  const { provider, zone } = fixture();
  const records = ['a', 'b', 'c', 'd'].map((target) => ({ target, port: 80 }));
  for (const [at, { target }] of records.entries()) zone.setAddresses(target, [`10.0.0.${at}`]);
  zone.setSrv('s.test', records);
  await provider.resolve(['dnssrv+s.test']);
  zone.setAddresses('a', ['10.0.0.7']);
  zone.setAddresses('b', []);
  zone.fail('c', 'servfail');
  zone.setSrv('s.test', [...records.slice(0, 2), { target: 'c', port: 81, priority: 2 }]);
  expect(await provider.resolve(['dnssrv+s.test'])).toMatchObject({
    addresses: ['10.0.0.7:80', '10.0.0.2:81'],
    srv: [{ target: 'a' }, { target: 'c', port: 81, priority: 2 }],
    failures: [{ spec: 'dnssrv+s.test' }],
  });
});

test('providers on one registerer keep their own series, each until its signal aborts', async () => {
  const [metrics, stop] = [memoryMetrics(), new AbortController()];
  await fixture({ metrics, signal: stop.signal }).provider.resolve([A]);
  await fixture({ metrics }).provider.resolve([B]);
  const entries = () => metrics.series('dns_provider_results').map(({ labels }) => labels.addr);
  expect(entries()).toEqual([A, B]);
  stop.abort();
  expect(entries()).toEqual([B]);
});
