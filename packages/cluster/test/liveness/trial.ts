import { seededRandom } from '@ml/runtime';
import { MemoryStore } from '../maps/memory-store.ts';
import { SessionTraffic } from '../maps/session-traffic.ts';
import { Changes, pick } from '../support/changes.ts';
import { DialFirewall } from '../support/dial-firewall.ts';
import { Fleet, type Process } from '../support/fleet.ts';

/**
 * Sessions are saved, ended and read on all replicas through hangs and closed connections.
 * @param isVaried whether the seed also draws the options, and blocks on both sides of each timeout
 */
export async function serveSessionsThroughHangs(seed: number, isVaried = true) {
  const random = seededRandom(seed).fork('hangs');
  const firewall = new DialFirewall();
  const ready: Process[] = [];
  const serve = async (process: Process) => {
    traffic.started(process);
    await process.cluster.ready({ timeoutMs: 0 });
    ready.push(process);
    // Other requests avoid a replica with long turns.
    for (;;) await process.sleep(0.5).then(() => traffic.probe(process));
  };
  const options = random.fork('options');
  const draw = <T>(...choices: T[]): T => (isVaried ? pick(options, choices) : choices[0]);
  const databases = draw('none', 'shared', 'own');
  const persistOf = () =>
    databases === 'none'
      ? undefined
      : { store: databases === 'own' ? new MemoryStore(fleet.runtime) : shared };
  const busyTimeoutMs = draw(undefined, undefined, 2000, 10_000);
  const fleet = new Fleet({
    seed,
    firewall,
    once: () => undefined,
    onStart: serve,
    busyTimeoutMs,
    persistOf,
  });
  const shared = new MemoryStore(fleet.runtime);
  const traffic = new SessionTraffic(fleet.runtime, random.fork('traffic'), () =>
    ready.map(({ host, isPaused }) => ({ host, isFrozen: isPaused })),
  );
  traffic.isStrict = true;
  await fleet.coldStart(2 + random.int(3));
  void traffic.run(() => true);
  await fleet.wait(4);
  await new Changes(fleet, random)[draw('hangs', 'longBlocks')]((process) =>
    traffic.probe(process),
  );
  const unhealthy = fleet.living
    .map(({ cluster }) => cluster.status())
    .filter(({ healthy, members }) => !healthy || members < fleet.living.length);
  return { problems: [...traffic.problems, ...unhealthy], counts: traffic.counts, fleet };
}
