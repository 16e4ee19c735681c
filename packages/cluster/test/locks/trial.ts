import { seededRandom } from '@ml/runtime';
import type { Lock } from '../../src/index.ts';
import { Changes, pick } from '../support/changes.ts';
import { Fleet, type Process } from '../support/fleet.ts';

const NAMES = ['a', 'b', 'c'];

/**
 * Processes contend for three locks and one leadership through deploys, scaling, crashes, lost machines, slow members,
 * pauses, wrong clocks and partitions. Discovery lists every live process, so no two live signals may share a lock. With
 * only graceful changes, no lock may be lost either.
 */
export async function tryLocks(seed: number, hasFaults: boolean) {
  const random = seededRandom(seed).fork('trial');
  const holders = new Map<string, { lock: Lock; process: Process }>();
  const problems: string[] = [];
  let grants = 0;
  const enter = (lock: Lock, process: Process): void => {
    const last = holders.get(lock.name);
    if (lock.signal.aborted) return;
    if (last?.process.isAlive && !last.lock.signal.aborted) {
      problems.push(
        `${fleet.runtime.now} ms: ${last.process.name} and ${process.name} hold ${lock.name}`,
      );
    }
    holders.set(lock.name, { lock, process });
    grants += 1;
  };
  const stopping = new Set<Process>();
  const working = new Map<Process, Promise<unknown>>();
  const contend = async (process: Process): Promise<void> => {
    while (!stopping.has(process)) {
      const options = { ifAvailable: random.int(4) === 0, timeoutMs: 1 + random.int(5000) };
      const hold = async (lock: Lock | null) => {
        if (lock === null) return;
        enter(lock, process);
        await process.sleep(random.int(20) === 0 ? 12 : random.float());
        if (!hasFaults && lock.signal.aborted)
          problems.push(`${process.name} has lost ${lock.name}`);
      };
      await process.cluster
        .locks()
        .request(NAMES[random.int(3)], options, hold)
        .catch((error) => {
          if (error.code !== 'ML_TIMEOUT') problems.push(error.message);
        });
      await process.sleep(random.float());
    }
  };
  const fleet = new Fleet({
    seed,
    once: () => undefined,
    onStart: (process) => {
      process.cluster.locks().lead('leader', (lock) => enter(lock, process));
      working.set(process, contend(process));
    },
  });
  const driver = new Changes(fleet, random, (process) => {
    stopping.add(process);
    return working.get(process);
  });
  const some = () => driver.some();
  const lasting = async (fault: Disposable) => {
    await fleet.wait(random.float() * (random.int(4) === 0 ? 50 : 14));
    fault[Symbol.dispose]();
  };
  const graceful = driver.graceful(seed % 20 === 0 ? 9 : 3);
  const faults = [
    () => some().map((each) => each.kill()),
    () => some().map((each) => each.lose()),
    () => some().map((each) => driver.stepClock(each)),
    () => lasting(fleet.isolate(some())),
    () => {
      const hosts = some().map(({ host }) => host);
      return lasting(fleet.network.cut((from, to) => hosts.includes(from) && !hosts.includes(to)));
    },
    () => {
      const victims = some();
      const [times, maxS] = random.int(2) === 0 ? [8, 2] : [1, 20];
      return driver.block(victims, { times, maxS, gapS: 0.001 });
    },
  ];
  const changes = hasFaults ? [...graceful, ...faults, ...faults] : graceful;

  await fleet.coldStart(2 + random.int(3));
  await fleet.wait(5);
  for (let step = 0; step < 5; step++) {
    await pick(random, changes)();
    await fleet.wait(random.float() * 5);
  }
  const last = fleet.living[0].cluster.locks().request('last', { timeoutMs: 75_000 }, () => {});
  await fleet.runtime.settle(last).catch((error) => problems.push(error.message));
  return { problems, grants };
}
