import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { simulate } from '../../../apps/sim/src/test/index.ts';
import { internalsOf } from '../../../apps/sim/src/world/program/simulation.ts';

const program = fileURLToPath(new URL('worker.mjs', import.meta.url));
const NETWORK = { JOIN: 'dns+workers.internal:7946', SECRET: 'plaintext' };
const KEYS = Array.from({ length: 50 }, (_, at) => `key-${at}`);

test.each(['kv', 'cluster'].flatMap((kind) => ['300ms', '1s', '3s'].map((turn) => [kind, turn])))(
  'a member of %s whose turns take %s keeps its place and its keys, and warns once',
  async (KIND, turn) => {
    const sim = await simulate({ program, env: { KIND, ...NETWORK } });
    await sim.advance('10s');
    const views = () =>
      internalsOf(sim).fleet.running.map((replica) => {
        const { memberlist, rings } = replica.process.joins;
        return [
          memberlist.memberCount,
          memberlist.isReachable,
          KEYS.map((key) => rings[0].joined.owner(key).id).join(),
        ];
      });
    const before = views();
    sim.every('500ms', () => expect(views()).toEqual(before));
    const spike = sim.overload('node-0', { turn });
    await sim.advance('50s');
    spike.heal();
    await sim.advance('20s');
    expect(sim.logs(/is busy/).filter(({ replica }) => replica === 'node-0')).toHaveLength(1);
  },
);

test.each(['kv', 'cluster'].flatMap((kind) => ['13s', '25s'].map((hang) => [kind, hang])))(
  'a member of %s that wakes from a hang of %s takes no keys of the others',
  async (KIND, hang) => {
    const sim = await simulate({ program, env: { KIND, ...NETWORK } });
    await sim.advance('10s');
    const [{ process }] = internalsOf(sim).fleet.running;
    const owners = () => KEYS.map((key) => process.joins.rings[0].joined.owner(key).id);
    const before = owners();
    // The partition outlasts the hang, and stands in for peers that need a moment to take the member back.
    const cut = sim.partition(['node-0'], { mode: 'reject' });
    await sim.pause('node-0', hang);
    await sim.advance('1ms');
    sim.every('50ms', () => expect(owners()).toEqual(before));
    await sim.advance('500ms');
    cut.heal();
    await sim.advance('10s');
  },
);
