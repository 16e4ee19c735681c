import { observeCluster } from '@ml/cluster/internal';
import { StaticResolver } from '@ml/dns-discovery/testing';
import { expect, test } from 'vitest';
import { World } from '../../../packages/cluster/test/support/world.ts';
import { serviceView } from '../src/verdicts/views/service-view.ts';
import { ServiceHistory } from '../src/watch/service-history.ts';

test('a busy member is one finding with its lag, also when only its peers can say so', () => {
  const members = ['a', 'b', 'c'].map((id, at) => ({ id, address: `10.0.0.${at}:7946` }));
  const message = 'c is busy: its event loop lags by 3000 ms';
  const status = { ready: true, healthy: false, members: 3, reasons: [{ code: 'busy', message }] };
  const reports = ['a', 'b'].map((id) => ({
    id,
    status,
    members,
    brokenLinks: [],
    schedules: [],
    shardedMaps: [],
    jobs: [],
    maps: [],
  }));
  const { findings } = serviceView({ reports, failures: [] }, new ServiceHistory(), 0, 'shop');
  expect(findings).toMatchObject([{ type: 'busy', tone: 'warn', cause: message }]);
});

/** Three replicas, and a way to attach to them by all their addresses. */
async function service() {
  const world = new World();
  const { runtime, network } = world;
  const all = await world.start(['a', 'b', 'c']);
  await runtime.runFor(20_000);
  let observers = 0;
  const attach = (more: string[] = []) => {
    const observer = observeCluster({
      runtime,
      transport: network.transport({ host: `10.5.0.${++observers}`, port: 7946 }),
      resolver: new StaticResolver({ random: runtime.random }),
      join: [...all.map(({ cluster }) => cluster.address), ...more],
      patienceMs: 6000,
    });
    const history = new ServiceHistory();
    const look = async () => {
      const survey = await runtime.settle(observer.survey());
      history.see(survey, runtime.clock.unixMs());
      return serviceView(survey, history, runtime.clock.unixMs(), '');
    };
    return { history, look, findings: async () => (await look()).findings.map(({ type }) => type) };
  };
  const add = (name: string) => world.start([name]);
  return { runtime, all, attach, add };
}

test('crashed replicas stay missing, also for a later observer, until each is replaced or dismissed', async () => {
  const { runtime, all, attach, add } = await service();
  const { history, look, findings } = attach();
  expect(await findings()).toEqual([]);
  const ids = all.slice(1).map(({ cluster }) => cluster.self.id);
  for (const one of all.slice(1)) one.kill();
  await runtime.runFor(300_000);
  for (const view of [await look(), await attach().look()]) {
    expect(view.missing.map(({ id }) => id).sort()).toEqual(ids);
    expect(view.findings).toMatchObject([{ type: 'missing', tone: 'bad' }]);
  }
  await add('d');
  const { missing } = await look();
  expect(missing).toHaveLength(1);
  expect([history.dismiss('nobody'), history.dismiss(missing[0].id)]).toEqual([false, true]);
  expect(await findings()).toEqual([]);
});

test('a frozen replica is missing until it thaws', async () => {
  const { runtime, all, attach } = await service();
  const { findings } = attach();
  const frozen = all[2].freeze();
  await runtime.runFor(300_000);
  expect(await findings()).toEqual(['missing']);
  frozen[Symbol.dispose]();
  await runtime.runFor(60_000);
  expect(await findings()).toEqual([]);
});

test('a scale-down is no finding, but an address at which no member ever was is one', async () => {
  const { runtime, all, attach } = await service();
  const { findings } = attach();
  await findings();
  await runtime.settle(all[2].cluster.shutdown());
  await runtime.runFor(5000);
  expect([await findings(), await attach().findings()]).toEqual([[], []]);
  expect(await attach(['10.9.9.9:7946']).findings()).toEqual(['no-report']);
});

test.each(['c', 'd'])('the restart of c as %s does not hide the crash of b', async (name) => {
  const { runtime, all, attach, add } = await service();
  const { id } = all[1].cluster.self;
  all[1].kill();
  await runtime.runFor(60_000);
  await runtime.settle(all[2].cluster.shutdown());
  await runtime.runFor(5000);
  await add(name);
  expect((await attach().look()).missing).toMatchObject([{ id }]);
});

test('says within seconds that no member answers if all hang', async () => {
  const { runtime, all, attach } = await service();
  for (const one of all) one.freeze();
  const start = runtime.clock.now();
  expect(await attach().findings()).toEqual(['no-answer']);
  expect(runtime.clock.now() - start).toBeLessThan(7000);
});

test('a replica that starts while another hangs replaces it', async () => {
  const { runtime, all, attach, add } = await service();
  const { findings } = attach();
  await findings();
  all[2].freeze();
  await findings();
  await add('d');
  await runtime.runFor(120_000);
  expect(await findings()).toEqual([]);
});

test('a replica that starts long after a scale-down replaces an earlier crash', async () => {
  const { runtime, all, attach, add } = await service();
  all[1].kill();
  await runtime.runFor(60_000);
  await runtime.settle(all[2].cluster.shutdown());
  await runtime.runFor(300_000);
  await add('d');
  expect(await attach().findings()).toEqual([]);
});

test('lists a map that is open but empty', async () => {
  const { all, attach } = await service();
  all[0].cluster.map('flags');
  expect((await attach().look()).maps).toMatchObject([{ name: 'flags', items: 0 }]);
});

test('a dismissed replica that thaws is missing again after its next crash', async () => {
  const { runtime, all, attach } = await service();
  const { history, findings } = attach();
  const frozen = all[2].freeze();
  await runtime.runFor(300_000);
  expect(await findings()).toEqual(['missing']);
  history.dismiss(all[2].cluster.self.id);
  frozen[Symbol.dispose]();
  await runtime.runFor(60_000);
  expect(await findings()).toEqual([]);
  all[2].kill();
  await runtime.runFor(300_000);
  expect(await findings()).toEqual(['missing']);
});

test('the finding on two missing replicas has the age of each, and dismisses both', async () => {
  const { runtime, all, attach } = await service();
  for (const one of all.slice(1)) {
    one.kill();
    await runtime.runFor(120_000);
  }
  const [{ cause, fix }] = (await attach().look()).findings;
  expect(cause).toMatch(/cut off [34]m \d\ds, [12]m \d\ds ago$/);
  for (const { cluster } of all.slice(1)) expect(fix).toContain(`--dismiss=${cluster.self.id}`);
});
