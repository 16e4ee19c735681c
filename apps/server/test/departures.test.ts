import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { describe, expect, test } from 'vitest';
import { Departures } from '../src/watch/departures.ts';
import { ServiceHistory } from '../src/watch/service-history.ts';

const MINUTE_S = 60;
const DROPPED_AFTER_S = 200;
const SEEDS = Array.from({ length: 300 }, (_, seed) => seed);

/** What an operator does to a cluster, as starts, leaves and crashes. It knows which crashes it has not made good. */
class Life {
  events = [];
  running = [];
  unreplaced = 0;
  unixS = 1_800_000_000;
  template = 0;

  constructor(seed: number, isDeployment: boolean) {
    this.random = new VirtualRuntime({ seed }).random;
    this.isDeployment = isDeployment;
    for (let left = 12; left > 0; left--) this.start();
  }

  note(type, name) {
    this.unixS += 2 + this.random.int(50);
    this.events.push({ type, name, unixS: this.unixS });
  }

  start() {
    const suffix = `x${this.events.length}`.padEnd(5, 'x');
    this.running.push(this.isDeployment ? `web-5d8f7c${this.template}-${suffix}` : suffix);
    this.note('start', this.running.at(-1));
  }

  end(type, name = this.running[this.random.int(this.running.length)]) {
    this.running = this.running.filter((one) => one !== name);
    this.note(type, name);
  }

  rest() {
    this.unixS += (4 + this.random.int(40)) * MINUTE_S;
  }

  crash() {
    this.end('crash');
    this.unreplaced++;
  }

  replace() {
    this.start();
    // A pod of a new template that starts just before the crash of an old one is its surge.
    if (this.isDeployment && this.unreplaced === 0) this.rest();
    this.unreplaced = Math.max(0, this.unreplaced - 1);
  }

  /** Replaces the oldest processes in batches, and calls `between` after each batch. */
  rollOut({ hasSurge, between = () => {} }) {
    this.template++;
    const size = 1 + this.random.int(2);
    const old = this.running.slice(0, 1 + this.random.int(this.running.length));
    for (let at = 0; at < old.length; at += size) {
      const batch = old.slice(at, at + size).filter((name) => this.running.includes(name));
      if (hasSurge) for (const _ of batch) this.start();
      for (const name of batch) this.end('leave', name);
      if (!hasSurge) for (const _ of batch) this.start();
      between();
    }
  }
}

/** The crashed instances that a node reports, if it has watched the ring throughout. */
function missingInRing({ events }: Life): readonly string[] {
  const departures = new Departures();
  const changes = events
    .map((one) => ({ seenS: one.unixS + (one.type === 'crash' ? DROPPED_AFTER_S : 0), ...one }))
    .sort((a, b) => a.seenS - b.seenS);
  const crashedS = new Map(
    events.flatMap((one) => (one.type === 'crash' ? [[one.name, one.unixS]] : [])),
  );
  let ring = RingDesc.empty;
  for (const { type, name: id, unixS, seenS } of changes) {
    const entry = ring.get(id) ?? InstanceDesc.of({ id, registeredUnixS: unixS });
    const beat = (one) =>
      one.with({ heartbeatUnixS: Math.min(seenS, crashedS.get(one.id) ?? seenS) });
    ring = RingDesc.of(ring.set(entry).instances.map((one) => (one.isLeft ? one : beat(one))));
    departures.see(ring, seenS * 1000, () => false);
    if (type !== 'start') ring = ring.set(entry.tombstone(seenS));
    departures.see(ring, seenS * 1000, () => type === 'crash');
  }
  return departures.missing.filter((one) => one.crashedUnixMs !== undefined).map(({ id }) => id);
}

/** The members that `attach` reports, if it first asks at the end. */
function missingInService({ events, running, unixS }: Life): readonly string[] {
  const agoMs = (event) => (unixS - event.unixS) * 1000;
  const upMs = (name) => agoMs(events.find((one) => one.name === name));
  const member = (name) => ({ id: name, name, address: `${name}:7946` });
  const departures = events
    .filter(({ type }) => type !== 'start')
    .map((end) => ({
      ...member(end.name),
      hasLeft: end.type === 'leave',
      joinedAgoMs: upMs(end.name),
      goneAgoMs: agoMs(end),
    }));
  const members = running.map(member);
  const reports = running.map((id) => ({ id, members, history: { upMs: upMs(id), departures } }));
  const history = new ServiceHistory();
  history.see({ reports, failures: [] }, unixS * 1000);
  return history.missing.map(({ id }) => id);
}

describe.each([
  ['a ring', missingInRing, false],
  ["a Deployment's ring", missingInRing, true],
  ['a service', missingInService, false],
  ["a Deployment's service", missingInService, true],
])('in %s', (_, missingIn, isDeployment) => {
  test('no order of rollouts, scale-downs and replacements hides a crash', () => {
    for (const seed of SEEDS) {
      const life = new Life(seed, isDeployment);
      const { random } = life;
      const between = () => random.int(8) === 0 && life.running.length > 4 && life.crash();
      const steps = [
        () => life.crash(),
        () => life.end('leave'),
        () => life.replace(),
        () => life.rest(),
        () => life.rollOut({ hasSurge: random.int(2) === 0, between }),
      ];
      for (let left = 6; left > 0; left--) steps[random.int(steps.length)]();
      expect(missingIn(life).length, `seed ${seed}`).toBeGreaterThanOrEqual(life.unreplaced);
    }
  });

  test('exactly the crashes that nobody has made good remain, if the operator does one thing at a time', () => {
    for (const seed of SEEDS) {
      const life = new Life(seed, isDeployment);
      const { random } = life;
      const steps = [
        () => life.crash(),
        () => life.end('leave'),
        () => life.replace(),
        () => life.rollOut({ hasSurge: random.int(2) === 0 }),
      ];
      for (let left = 8; left > 0; left--) {
        life.rest();
        steps[random.int(steps.length)]();
      }
      expect(missingIn(life), `seed ${seed}`).toHaveLength(life.unreplaced);
    }
  });

  test('a crash that is replaced in the middle of a rollout is not missing', () => {
    for (const seed of SEEDS) {
      const life = new Life(seed, isDeployment);
      life.rest();
      const between = () => {
        if (life.random.int(4) > 0) return;
        life.crash();
        life.replace();
      };
      // Without a Deployment's names, a surge looks like a scale-up before a plain rollout.
      life.rollOut({ hasSurge: isDeployment && seed % 2 === 0, between });
      expect(missingIn(life), `seed ${seed}`).toEqual([]);
    }
  });
});

test('an old entry that a thawed member brings back is neither a return nor a crash', () => {
  const departures = new Departures();
  const see = (unixS: number, ...entries: InstanceDesc[]) => {
    departures.see(RingDesc.of(entries), unixS * 1000, () => unixS > 1300);
    return departures.missing.map(({ unixMs, crashedUnixMs }) => [unixMs / 1000, crashedUnixMs]);
  };
  const entry = InstanceDesc.of({ id: 'a', heartbeatUnixS: 1000 });
  see(1000, entry);
  expect(see(1010, entry.tombstone(1010))).toEqual([[1010, undefined]]);
  see(1310);
  expect(see(1400, entry)).toEqual([]);
  expect(see(1600, entry.tombstone(1600))).toEqual([[1010, undefined]]);
  expect(see(1700, entry.with({ heartbeatUnixS: 1700 }))).toEqual([]);
});
