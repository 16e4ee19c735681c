import { describe, expect, test } from 'vitest';
import { DialFirewall } from '../support/dial-firewall.ts';
import { Fleet, type FleetOptions, hostOf, type Process } from '../support/fleet.ts';

/** Three processes with a job that is due each second, and an election. */
async function start(options: FleetOptions) {
  const firewall = new DialFirewall();
  const starts = new Map<number, number>();
  const leaders = new Map<Process, AbortSignal>();
  const rivals: string[] = [];
  const leading = () => [...leaders].filter(([{ isAlive }, { aborted }]) => isAlive && !aborted);
  const onStart = (process: Process): void => {
    process.once.every('tick', 1000, async ({ due }) => {
      starts.set(Number(due), (starts.get(Number(due)) ?? 0) + 1);
    });
    process.cluster.locks().lead('poller', ({ signal }) => {
      rivals.push(...leading().map(([{ name }]) => `${name} and ${process.name}`));
      leaders.set(process, signal);
    });
  };
  const fleet = new Fleet({ firewall, onStart, ...options });
  const all = await fleet.start(3);
  await fleet.wait(20.5);
  const repeats = () => [...starts.values()].filter((count) => count > 1);
  const isWorking = () =>
    leading().length === 1 && starts.has(Math.floor(fleet.unixMs / 1000 - 1) * 1000);
  return { fleet, firewall, all, rivals, repeats, isWorking };
}

const reasonOf = ({ cluster }: Process, code: string) =>
  cluster.status().reasons.find((reason) => reason.code === code)?.message;

describe.each([
  ['DNS', {}],
  ['a fixed list', { staticHosts: [1, 2, 3].map(hostOf) }],
  ['a sole seed', { staticHosts: [hostOf(1)] }],
])('with %s', (_, options) => {
  test.each([0, 1, 2])(
    'process %i waits behind a rejecting firewall, and says for whom',
    async (at) => {
      const { fleet, firewall, all, rivals, repeats, isWorking } = await start({
        seed: at,
        ...options,
      });
      const victim = all[at];
      {
        using _rejecting = firewall.reject([victim.host]);
        await fleet.wait(90);
        expect(isWorking()).toBe(true);
        expect(reasonOf(victim, 'jobs')).toMatch(/no answer from p\d-.*once.forget/);
        expect(reasonOf(victim, 'locks')).toMatch(/no answer from p\d-.*from join or DNS/);
      }
      await fleet.wait(30);
      expect([rivals, repeats(), isWorking()]).toEqual([[], [], true]);
      expect(victim.cluster.status().reasons).toEqual([]);
    },
  );
});

test('a process without `join` waits behind a partition for those that list each other', async () => {
  const { fleet, all, rivals, repeats, isWorking } = await start({
    staticHostsOf: ({ name }) => (name === 'p3' ? [] : [1, 2, 3].map(hostOf)),
  });
  using _cut = fleet.isolate([all[2]]);
  await fleet.wait(90);
  expect([rivals, repeats(), isWorking()]).toEqual([[], [], true]);
});

test('newcomers do not outvote a majority that is cut off', async () => {
  const { fleet, all, rivals, repeats, isWorking } = await start({});
  using _cut = fleet.isolate(all.slice(1));
  await fleet.start(4);
  await fleet.wait(120);
  expect([rivals, repeats(), isWorking()]).toEqual([[], [], true]);
  expect(reasonOf(all[0], 'locks')).toMatch(/^[^;]*no answer from p[23]-/);
});

test('the survivor goes on once DNS has dropped a crashed majority', async () => {
  const { fleet, all, isWorking } = await start({});
  for (const process of all.slice(1)) process.kill();
  await fleet.wait(50);
  expect(isWorking()).toBe(true);
});

test('forget() ends the wait of jobs for a crashed majority of a fixed list', async () => {
  const { fleet, all } = await start({ staticHosts: [1, 2, 3].map(hostOf) });
  const [survivor, ...lost] = all;
  for (const process of lost) process.kill();
  await fleet.wait(90);
  expect(reasonOf(survivor, 'jobs')).toContain('once.forget()');
  for (const { cluster } of lost) survivor.once.forget(cluster.address);
  await fleet.wait(5);
  expect(reasonOf(survivor, 'jobs')).toBeUndefined();
});
