import { expect, test } from 'vitest';
import { Owners } from '../src/members/rendezvous.ts';
import { type Process, World } from './support/world.ts';

const keys = Array.from({ length: 10_000 }, (_, at) => `customer-${at}`);
const members = Array.from({ length: 5 }, (_, at) => ({ id: `web-${at}-a1b2c3d${at}` }));
const all = new Owners(members);
const ownerOf = (key: string, of = all) => of.first(key)?.id;

test('each member owns its share of the keys', () => {
  for (const { id } of members) {
    const share = keys.filter((key) => ownerOf(key) === id).length / keys.length;
    expect(share).toBeGreaterThan(0.18);
    expect(share).toBeLessThan(0.22);
  }
});

test('when a member goes, only its keys move, each to the next of its owners', () => {
  const [gone, ...others] = members;
  const rest = new Owners(others);
  for (const key of keys) {
    const [first, second] = all.inOrder(key);
    expect(ownerOf(key)).toBe(first?.id);
    expect(ownerOf(key, rest)).toBe(first === gone ? second?.id : first?.id);
  }
});

test('owners never change between versions', () => {
  expect(['a', 'b', 'c', 'd'].map((key) => ownerOf(key)?.slice(0, 5))).toMatchInlineSnapshot(`
    [
      "web-4",
      "web-4",
      "web-1",
      "web-3",
    ]
  `);
});

test('all members agree on the owner, and ask() reaches it', async () => {
  const world = new World();
  const all = await world.start(['a', 'b', 'c']);
  for (const { cluster } of all) cluster.handle('who', () => cluster.self.name);
  for (const key of keys.slice(0, 20)) {
    const owners = all.map(({ cluster }) => cluster.owner(key).id);
    expect(new Set(owners).size).toBe(1);
    expect(all.filter(({ cluster }) => cluster.isMine(key))).toHaveLength(1);
    const answers = await world.runtime.settle(
      Promise.all(all.map(({ cluster }) => cluster.ask(key, 'who', undefined))),
    );
    expect(new Set(answers)).toEqual(new Set([all[0].cluster.owner(key).name]));
  }
});

test('while the network is cut in two, both sides have an owner for each key, and one for all afterwards', async () => {
  const world = new World();
  const all = await world.start(['a', 'b', 'c', 'd', 'e']);
  const sides = [all.slice(0, 2), all.slice(2)];
  const [one = [], other = []] = sides.map((side) => side.map(({ host }) => host));
  const ownersAt = (side: readonly Process[], key: string) =>
    new Set(side.map(({ cluster }) => cluster.owner(key).id));
  const cut = world.network.partition(one, other);
  await world.runtime.runFor(10_000);
  for (const key of keys.slice(0, 100)) {
    for (const side of sides) {
      const [owner, ...more] = ownersAt(side, key);
      expect(more).toEqual([]);
      expect(side.map(({ cluster }) => cluster.self.id)).toContain(owner);
    }
  }
  cut[Symbol.dispose]();
  await world.runtime.runFor(10_000);
  for (const key of keys.slice(0, 100)) expect(ownersAt(all, key).size).toBe(1);
});
