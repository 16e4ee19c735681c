// interop/releases/jobs-upgrade.release.ts upgrades from the real release.
import { expect, test } from 'vitest';
import { NoMajorityError } from '../../src/jobs/errors.ts';
import { Fleet, type Process } from '../support/fleet.ts';

/** One process that speaks for release f3c18ef, and two new ones. */
async function upgrading() {
  const fleet = new Fleet({ once: ({ name }) => (name === 'p1' ? undefined : {}) });
  const [old] = (await fleet.start(1)) as [Process];
  old.cluster.handle('@ml/once', () => {});
  const fresh = await fleet.start(2);
  await fleet.wait(5);
  const ran: string[] = [];
  const fire = (job: string) => fleet.fire(job, () => ran.push(job), fresh);
  return { fleet, old, ran, fire };
}

test('new processes repeat no run of an old one, and start the rest when it has left', async () => {
  const { fleet, old, ran, fire } = await upgrading();
  const answers = Promise.all([fire('announced'), fire('missed')]);
  const run = {
    job: 'announced',
    at: Math.floor(fleet.unixMs),
    attempt: 0,
    runner: '',
    done: true,
  };
  old.cluster.broadcast('@ml/once', { type: 'runs', runs: [run] });
  await fleet.wait(40);
  expect(ran).toEqual([]);
  await fleet.stop([old]);
  await fleet.runtime.settle(answers);
  expect(ran).toEqual(['missed']);
});

test('after an old process has crashed, runs that it may have started are reported lost', async () => {
  const { fleet, old, ran, fire } = await upgrading();
  const answers = fire('unknown');
  old.kill();
  expect(await fleet.runtime.settle(answers)).toEqual(Array(2).fill(expect.any(NoMajorityError)));
  await fleet.wait(3);
  await fleet.runtime.settle(fire('later'));
  expect(ran).toEqual(['later']);
});

test('a new process that reaches the old one late repeats none of its runs', async () => {
  const fleet = new Fleet({ once: ({ name }) => (name === 'p1' ? undefined : {}) });
  const [old] = await fleet.start(1);
  old.cluster.handle('@ml/once', () => {});
  const cut = fleet.isolate([old]);
  const late = await fleet.start(1);
  await fleet.wait(3);
  const ran: string[] = [];
  const answers = fleet.fire('early', () => ran.push('early'), late);
  await fleet.wait(7);
  cut[Symbol.dispose]();
  await fleet.wait(20);
  await fleet.stop([old]);
  expect(await fleet.runtime.settle(answers)).toEqual([expect.any(NoMajorityError)]);
  expect(ran).toEqual([]);
});
