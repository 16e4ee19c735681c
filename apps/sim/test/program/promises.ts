import assert from 'node:assert/strict';
import { type Property, type SearchOptions, simulate } from '../../src/test/index.ts';

/** A promise of `@ml/cluster`, as a property of a program in `folder`. */
interface ClusterPromise {
  readonly options: SearchOptions;
  /** The first seed with which the code of release f3c18ef fails. */
  readonly brokenBy: number;
  property(folder: URL): Property;
}

const USERS = Array.from({ length: 8 }, (_, at) => `user-${at}`);

/** What must hold through any fault schedule, by name. */
export const PROMISES: Readonly<Record<string, ClusterPromise>> = {
  'jobs go on after machines are replaced': {
    options: {
      steps: 4,
      settle: '60s',
      verbs: ['replaceMachine', 'deploy', 'blueGreen', 'crashLoop'],
    },
    brokenBy: 7,
    property:
      (folder) =>
      async ({ seed, live }) => {
        const sim = await simulate({ program: new URL('jobs.mjs', folder), seed });
        await sim.advance('10s');
        await live(sim);
        const before = sim.logs(/^ran /).length;
        await sim.advance('20s');
        const runs = sim.logs(/^ran /).slice(before);
        assert.equal(runs.length, 4, `${runs.length} of 4 scheduled runs took place`);
        assert.equal(new Set(runs.map(({ text }) => text)).size, 4, 'a job ran twice');
      },
  },

  'a deploy loses no counter': {
    options: { steps: 2, settle: '2s', verbs: ['deploy', 'blueGreen', 'scale'] },
    brokenBy: 1,
    property:
      (folder) =>
      async ({ seed, live }) => {
        const sim = await simulate({ program: new URL('counters.mjs', folder), seed });
        const hits = new Map<string, number>();
        const hitAll = async (): Promise<void> => {
          for (const user of USERS) {
            const sent = (hits.get(user) ?? 0) + 1;
            hits.set(user, sent);
            const counted = await (await sim.fetch(`/hit/${user}`)).text();
            assert.equal(counted, `${sent}`, `request ${sent} of ${user} counted as ${counted}`);
          }
        };
        await hitAll();
        const traffic = sim.every('2s', hitAll);
        await live(sim);
        await traffic.stop();
        await hitAll();
      },
  },

  'a deleted item stays deleted': {
    // No replica ends: a delete that only one replica knows is lost with it.
    options: {
      steps: 3,
      verbs: ['partition', 'breakLink', 'blockEventLoop', 'stepClock', 'breakDns'],
    },
    brokenBy: 13,
    property:
      (folder) =>
      async ({ seed, live }) => {
        const sim = await simulate({ program: new URL('sessions.mjs', folder), seed });
        const open = Array.from({ length: 20 }, (_, at) => `session-${at}`);
        for (const id of open) await sim.replica('node-0').call('logIn', id);
        await sim.advance('1s');
        const deleted: string[] = [];
        const logOuts = sim.every('5s', async () => {
          const id = open.pop();
          const replica = sim.replicas[open.length % sim.replicas.length];
          if (id === undefined || replica === undefined || replica.blocked) return;
          await replica.call('logOut', id);
          deleted.push(id);
        });
        await live(sim);
        await logOuts.stop();
        await sim.advance('2s');
        assert.ok(deleted.length > 0, 'nothing was deleted');
        for (const replica of sim.replicas) {
          const back = (await replica.call<string[]>('list')).filter((id) => deleted.includes(id));
          assert.deepEqual(back, [], `${replica.name} has deleted sessions again: ${back}`);
        }
      },
  },
};
