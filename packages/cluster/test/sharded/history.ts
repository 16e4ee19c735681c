import { seededRandom } from '@ml/runtime';
import { Changes, pick } from '../support/changes.ts';
import { Fleet, type Process } from '../support/fleet.ts';

/** A backup is at most this far behind its owner's increments. */
const UNSAFE_MS = 100;

/**
 * Processes set, take and count keys and publish numbered messages through deploys, scaling, slow members, wrong clocks and
 * one crash at a time. No token may be taken twice or lost, no hit lost but those just before a crash, and no message missed
 * without an event that says so.
 */
export async function tryHistory(seed: number) {
  const random = seededRandom(seed).fork('history');
  const problems: string[] = [];
  /** `maybe`: a take has failed or its caller has died, so it may have taken effect. */
  const tokens = new Map<string, { takers: number; maybe: number }>();
  const hits: number[] = [];
  const crashes: number[] = [];
  const stopping = new Set<Process>();
  const working = new Map<Process, Promise<unknown>>();
  let attempts = 0;
  let received = 0;

  const step = async (process: Process): Promise<void> => {
    const map = process.cluster.shardedMap('keys');
    const [key, token] = [...tokens].at(-1 - random.int(40)) ?? [];
    const choice = random.int(3);
    if (choice === 0 || key === undefined) {
      const fresh = `${process.name} ${fleet.runtime.now}`;
      await map.set(fresh, 1);
      tokens.set(fresh, { takers: 0, maybe: 0 });
    } else if (choice === 1) {
      token.maybe += 1;
      if (await map.take(key)) token.takers += 1;
      token.maybe -= 1;
    } else {
      attempts += 1;
      await map.increment(`hits ${random.int(4)}`);
      hits.push(fleet.runtime.now);
    }
  };
  const work = async (process: Process): Promise<void> => {
    const { cluster } = process;
    const last = new Map<string, number>();
    const gaps: string[] = [];
    const announced = new Set<string>();
    cluster.shardedMap('keys');
    void (async () => {
      for await (const { type, from } of cluster.events())
        if (type === 'dropped') announced.add(from?.id);
    })();
    await cluster.subscribe('news', (number, { id }) => {
      received += 1;
      if (number !== (last.get(id) ?? number - 1) + 1) gaps.push(id);
      last.set(id, number);
    });
    await cluster.ready({ timeoutMs: 0 });
    for (let number = 0; !stopping.has(process); number += 1) {
      cluster.publish('news', number);
      await step(process).catch((error) => {
        if (crashes.length === 0) problems.push(`without a crash: ${error.message}`);
      });
      await process.sleep(0.001 + random.float() / 5);
    }
    for (const id of gaps.filter((each) => !announced.has(each)))
      problems.push(`${process.name} has missed a message of ${id}`);
  };
  const fleet = new Fleet({
    seed,
    once: () => undefined,
    onStart: (process) => working.set(process, work(process)),
  });
  const settle = <T>(promise: Promise<T>) => fleet.runtime.settle(promise);
  const finish = (process: Process) => {
    stopping.add(process);
    return working.get(process);
  };
  const driver = new Changes(fleet, random, finish);
  const any = () => pick(random, fleet.living);
  const crash = async (how: 'kill' | 'lose') => {
    if (fleet.living.length === 1) await fleet.start(1);
    // One crash is covered while the backups are in sync.
    await fleet.wait(3);
    crashes.push(fleet.runtime.now);
    any()[how]();
    await fleet.wait(8);
  };
  const changes = [
    ...driver.graceful(),
    () => crash('kill'),
    () => crash('lose'),
    () => driver.stepClock(any()),
    () => driver.block([any()], { times: 6, gapS: 0.05 }),
  ];

  await fleet.coldStart(2 + random.int(3));
  await fleet.wait(3);
  for (let count = 0; count < 5; count++) {
    await pick(random, changes)();
    await fleet.wait(random.float() * 2);
  }
  await settle(Promise.all(fleet.living.map(finish)));
  await fleet.wait(2);

  const map = any().cluster.shardedMap<number>('keys');
  const read = (keys: string[]) => settle(Promise.all(keys.map((key) => map.get(key))));
  const left = await read([...tokens.keys()]);
  for (const [at, [key, { takers, maybe }]] of [...tokens].entries()) {
    const copies = takers + (left[at] ?? 0);
    if (copies > 1) problems.push(`${key} exists ${copies} times`);
    if (copies + maybe === 0) problems.push(`${key} is lost`);
  }
  const counts = await read([0, 1, 2, 3].map((at) => `hits ${at}`));
  const total = counts.reduce((sum, count = 0) => sum + count, 0);
  // An answer takes up to 5 ms.
  const safe = hits.filter((at) => crashes.every((end) => at < end - UNSAFE_MS || at > end + 5));
  if (total < safe.length || total > attempts)
    problems.push(`${total} hits are counted, of ${safe.length} to ${attempts}`);
  return { problems, activity: Math.min(tokens.size, hits.length, received) };
}
