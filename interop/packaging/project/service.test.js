// Run by Jest, without any configuration.
const { joinCluster } = require('@ml/cluster');
const { tokensFile } = require('@ml/ring/node');
const { readScenario, runScenario } = require('@ml/sim');
const { simulate } = require('@ml/sim/test');
const { greet } = require('./greet.cjs');

jest.setTimeout(120_000);

test.each(require('./specifiers.json'))('%s loads', (specifier) => {
  expect(Object.keys(require(specifier))).not.toEqual([]);
});

test('members talk to each other', async () => {
  expect(await greet(joinCluster)).toBe('Hello Ada');
});

test('isolated members see each other, and nobody else', async () => {
  const clusters = [];
  for (const isolated of ['pair', 'pair', true]) clusters.push(await joinCluster({ isolated }));
  await clusters[0].map('seats').set('A1', 'ann', { waitForReplicas: true });
  const seats = await Promise.all(clusters.map((cluster) => cluster.map('seats').get('A1')));
  await Promise.all(clusters.map((cluster) => cluster.shutdown()));
  expect(seats).toEqual(['ann', 'ann', undefined]);
});

test('errors from outside the sandbox are recognised', async () => {
  expect(await tokensFile('no-such-file').load()).toBeUndefined();
});

test('a simulation runs', async () => {
  const scenario = readScenario('two', '{ description: two nodes, nodes: 2, duration: 5s }');
  expect((await runScenario(scenario)).nodes).toHaveLength(2);
});

test('a simulated program joins a cluster, and its crash is not taken for one of Jest', async () => {
  const env = { CLUSTER_SECRET: '6f1d0c7be2a94c58a3b07d91e45f28c6' };
  const sim = await simulate({ program: 'replica.mjs', replicas: 2, env });
  await sim.deploy();
  expect(await (await sim.fetch('/')).json()).toEqual({ members: 2 });
  await expect(sim.replicas[0].call('crash')).rejects.toThrow('node-2 crashed: Error: on purpose');
});
