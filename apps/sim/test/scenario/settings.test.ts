import { expect, test } from 'vitest';
import { inspectScenario } from '../../src/scenario/scenario.ts';
import { parseVary } from '../../src/studies/sweep/vary.ts';

const inspect = (keys: object, ...set: string[]) =>
  inspectScenario(
    's',
    JSON.stringify({
      description: 'd',
      nodes: 3,
      duration: '1m',
      assert: ['deaths == 0'],
      ...keys,
    }),
    { set },
  );
const every = (interval: string) => ({ memberlist: { pull_push_interval: interval } });

test.each([
  'memberlist.pull_push_interval',
  'memberlist.pullpush-interval',
  '-memberlist.pullpush-interval',
  'pullpush-interval',
])('%s names the same option everywhere', (name) => {
  const config = { [name]: '7s' };
  const { text } = inspect({
    config,
    nodes: [{ count: 3, config }],
    timeline: [{ at: '5s', deploy: { config } }],
  }).scenario;
  const set = inspect({}, `${name}=7s`).scenario.text.config;
  for (const tree of [text.config, text.nodes[0]?.config, text.timeline[0]?.deploy?.config, set])
    expect(tree).toEqual(every('7s'));
  expect(parseVary(`${name}=7s`).path).toBe('memberlist.pull_push_interval');
});

test('a flag in a block is checked as its option is', () => {
  const read = (memberlist: object) => inspect({ config: { memberlist } }).scenario.text.config;
  expect(read({ 'pullpush-interval': '7s' })).toEqual(every('7s'));
  expect(() => read({ 'pullpush-interval': 'soon' })).toThrow('soon');
  expect(() => read({ 'pullpush-interval': '7s', nonsense: 1 })).toThrow('nonsense');
  expect(() => read({ 'pullpush-interval': '7s', pull_push_interval: '8s' })).toThrow('set twice');
});

test('the command line wins over a group', () => {
  const nodes = [{ count: 3, config: every('1s'), gossip: { indirect_checks: 1 } }];
  const { scenario, warnings } = inspect(
    { nodes },
    'pullpush-interval=7s',
    'gossip.indirect_checks=2',
  );
  expect(scenario.text.nodes).toMatchObject([
    { config: every('7s'), gossip: { indirect_checks: 2 } },
  ]);
  expect(warnings).toEqual([]);
});

test.each([
  [
    'every group sets another value',
    { config: every('7s'), nodes: [{ count: 3, config: every('1s') }] },
    'seed=1',
  ],
  ['have no ring', { mode: 'membership' }, 'ring.heartbeat_period=1s'],
  ['serves no pages', {}, 'log.level=debug'],
  [
    'the timeline replaces this value at 5s',
    { timeline: [{ at: '5s', deploy: { config: every('1s') } }] },
    'pullpush-interval=7s',
  ],
])('a setting without effect is reported: %s', (text, keys, set) => {
  expect(inspect(keys, set).warnings).toEqual([expect.stringContaining(text)]);
});

test.each([
  ['no such limit', {}, 'limits.received-bytes=1000'],
  ['not encrypted', { nodes: [{ count: 3, config: { 'secret.file': '/secret' } }] }, 'seed=1'],
  [
    'gives each node its address',
    { timeline: [{ at: '5s', deploy: { config: { 'bind-port': 9000 } } }] },
    'seed=1',
  ],
])('an option that cannot work is refused: %s', (text, keys, set) => {
  expect(() => inspect(keys, set)).toThrow(text);
});

test('an option of real hosts may be listed with its default, as in a printed file', () => {
  expect(inspect({ config: { memberlist: { bind_port: 7946 } } }).warnings).toEqual([]);
});
