import { expect, test } from 'vitest';
import { type Simulation, simulate } from '../../src/test/index.ts';
import { programFiles } from './program.ts';

/** `/db` needs the fake, and `/plain` nothing. From `BROKEN_FROM` seconds on, both fail. */
async function start(env: Record<string, string> = {}, requests = ['GET /db', 'GET /plain']) {
  const program = programFiles({
    'app.mjs': `import { createServer } from 'node:http';
      import { query } from 'db';
      const { BROKEN_FROM = 1e9, TIMEOUT_MS, HOST } = process.env;
      const limit = () => new Promise((_, reject) => TIMEOUT_MS && setTimeout(reject, TIMEOUT_MS, new Error('too late')));
      createServer(async ({ url }, response) => {
        try {
          if (url !== '/db' && url !== '/plain') return response.writeHead(404).end();
          if (process.uptime() > BROKEN_FROM) throw new Error('a plain bug');
          if (url === '/db') await Promise.race([query('SELECT 1'), limit()]);
          response.end();
        } catch (error) {
          console.error(error.message);
          response.writeHead(500).end('sorry');
        }
      }).listen(80, HOST);`,
  });
  const calls: string[] = [];
  const db: { isOverloaded: boolean } = { isOverloaded: false };
  const query = async (sql: string) => {
    if (db.isOverloaded) throw new Error('too many clients');
    calls.push(sql);
  };
  const sim = await simulate({ program, env, replace: { db: { query } } });
  return { sim, calls, db, traffic: await sim.traffic({ requests }) };
}

function unexcused(sim: Simulation) {
  return sim.record().traffic?.problems.filter(({ excused }) => !excused) ?? [];
}

test.each<[string, (sim: Simulation) => unknown]>([
  ['a pause', (sim) => sim.pause('node-0', '5s')],
  ['a crash loop', (sim) => sim.crashLoop('node-0', { times: 1 })],
  ['a partition', (sim) => sim.partition('node-0')],
  ['a fake that is down', (sim) => sim.breakFake('db', 'down')],
])('%s excuses nothing that it cannot have caused', async (_, fault) => {
  const { sim, traffic } = await start({ BROKEN_FROM: '3' }, ['GET /plain']);
  await fault(sim);
  await sim.advance('6s');
  await expect(traffic.stop()).rejects.toThrow(/status 500.*response +sorry.*log +a plain bug/s);
  expect(unexcused(sim).map(({ replica }) => replica)).toEqual(
    expect.arrayContaining(['node-1', 'node-2']),
  );
});

test('a fault excuses the requests at its replica, and those that need its dependency', async () => {
  const { sim, traffic } = await start({ TIMEOUT_MS: '2000' });
  await sim.pause('node-1', '12s');
  for (const type of ['down', 'slow', 'partition'] as const) {
    const fault = sim.breakFake('db', type);
    await sim.advance('12s');
    fault.heal();
  }
  await traffic.stop();
  const { excused, excusedBy = {} } = sim.record().traffic ?? {};
  expect(Object.keys(excusedBy)).toEqual([
    'block the event loop of node-1',
    'fake db is down',
    'fake db is slow by 2s',
    'fake db is unreachable',
  ]);
  expect(Object.values(excusedBy).reduce((a, b) => a + b)).toBe(excused);
});

test('after a pause, the backlog of that replica can overload a dependency for all', async () => {
  const { sim, db, traffic } = await start({}, ['GET /db']);
  await sim.advance('1500ms');
  await sim.pause('node-0', '20s');
  db.isOverloaded = true;
  await sim.advance('3s');
  db.isOverloaded = false;
  await traffic.stop();
  const failedAt = sim.record().traffic?.problems.map(({ replica }) => replica);
  expect(failedAt).toEqual(expect.arrayContaining(['node-1', 'node-2']));
});

test('a request that hangs on a silent dependency is a finding, and names the call', async () => {
  const { sim, traffic } = await start();
  sim.breakFake('db', 'partition');
  await sim.advance('2s');
  await expect(traffic.stop()).rejects.toThrow(
    /db: query\('SELECT 1'\) \(no answer\).*in force +fake db is unreachable.*Possible cause: A call has no timeout/s,
  );
});

test('a server on loopback is one that no load balancer reaches', async () => {
  const { traffic } = await start({ HOST: 'localhost' });
  await expect(traffic.stop()).rejects.toThrow('only on the loopback address 127.0.0.1:80');
});

test('killAfter strikes after a call has had its effect, or after a response has left', async () => {
  const { sim, calls, traffic } = await start();
  await traffic.stop();
  calls.length = 0;
  const atCall = await Promise.allSettled([
    sim.killAfter('call'),
    sim.fetch('/db', { replica: 'node-1' }),
  ]);
  expect(atCall).toMatchObject([{ value: 'node-1' }, { status: 'rejected' }]);
  expect(calls).toEqual(['SELECT 1']);
  const atResponse = await Promise.all([
    sim.killAfter('response'),
    sim.fetch('/db', { replica: 'node-2' }),
  ]);
  expect(atResponse).toMatchObject(['node-2', { status: 200 }]);
  expect(sim.record().lives.filter(({ end }) => end === 'SIGKILL')).toHaveLength(2);
  expect(await sim.killAfter('call', { within: '1s' })).toBeUndefined();
});
