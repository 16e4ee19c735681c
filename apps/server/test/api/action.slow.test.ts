import { expect, test } from 'vitest';
import { commandOf } from '../../src/verdicts/commands.ts';
import { commandAt, replicaWords } from '../../src/verdicts/ring-words.ts';
import { OUTAGES, suffer } from '../support/outages.ts';

test.each(OUTAGES)(
  'ring show has the verdict, its reason once, and one action when $name',
  async (outage) => {
    await using cluster = await suffer(outage);
    const { text } = await cluster.cli('ring show');
    const [verdict, action, ...rest] = text.split('\n\n');
    expect(verdict).toMatch(new RegExp(`^Writes: (all )?${outage.state}`));
    expect(text.split(outage.reason)).toHaveLength(2);
    expect(action).toMatch(outage.action);
    expect(rest.join()).not.toMatch(/forget|restart (it|this)|check /i);
    expect(rest.at(-1)).toMatch(/^SETTING/);
  },
);

test('the command to forget works as it is printed', async () => {
  await using cluster = await suffer({ pods: 2, breakIt: (all) => all.crash('pyroscope-1') });
  const { code, text } = await cluster.cli('ring show --url=http://node');
  const [, command] = /^ {2}ml-server (.* --url=http:..node)$/m.exec(text);
  expect((await cluster.cli('doctor cluster')).text).toContain('ml-server ring forget --ring');
  await cluster.cli(command);
  await cluster.runFor(2000);
  expect([code, (await cluster.cli('ring show')).code]).toEqual([3, 0]);
});

test('in a rollout, the command does not forget the pod that is restarting', async () => {
  const breakIt = (all) => all.stop('pyroscope-1', { unregisters: true });
  await using cluster = await suffer({ pods: 3, factor: 3, breakIt });
  expect((await cluster.view()).action.command).toBe('kubectl describe pod pyroscope-1');
});

test.each(['a b', 'a;b', '$(a)', '--force', 'a\n'])('the name %j gets into no command', (name) => {
  expect(commandOf('ml-server ring forget', [name])).toBeUndefined();
});

test.each(['http://[::1]:4040', 'http://proxy/a;b'])('the URL %s is quoted', (url) => {
  expect(commandAt({ command: 'ml-server ring forget a' }, url)).toContain(`--url='${url}'`);
});

test.each([
  [3, 1, 2, 1, '2 of 3'],
  [3, 1, 1, 0, '1 of 3'],
  [3, 1, 5, 0, '1 to 2 of 3'],
  [3, 2, 9, 0, '2 of 3'],
])('factor %i, %i needed, %i healthy and %i spare: %s', (rf, needed, healthy, spare, words) => {
  expect(replicaWords({ rf, needed }, { healthy, spare })).toBe(words);
});
