import { seededRandom } from '@ml/runtime';
import { SessionTraffic } from '../maps/session-traffic.ts';
import { Changes } from '../support/changes.ts';
import { DialFirewall } from '../support/dial-firewall.ts';
import { Fleet, type Process } from '../support/fleet.ts';

/** Sessions are saved, ended and read on all replicas through hangs and closed connections. */
export async function serveSessionsThroughHangs(seed: number) {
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
  const fleet = new Fleet({ seed, firewall, once: () => undefined, onStart: serve });
  const traffic = new SessionTraffic(fleet.runtime, random.fork('traffic'), () =>
    ready.map(({ host, isPaused }) => ({ host, isFrozen: isPaused })),
  );
  traffic.isStrict = true;
  await fleet.start(2 + random.int(3));
  void traffic.run(() => true);
  await fleet.wait(4);
  await new Changes(fleet, random).hangs((process) => traffic.probe(process));
  const unhealthy = fleet.living
    .map(({ cluster }) => cluster.status())
    .filter(({ healthy, members }) => !healthy || members < fleet.living.length);
  return { problems: [...traffic.problems, ...unhealthy], counts: traffic.counts, fleet };
}
