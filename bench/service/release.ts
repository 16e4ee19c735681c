/** Prints the rate of whole requests, divided by that of the last release: `npx tsx bench/service/release.ts`. Needs Linux and a build. */
import { fileURLToPath } from 'node:url';
import { ALL_RELEASES, programOnRelease } from '../../interop/harness/releases.ts';
import { compileWorkers, workerFile } from '../lib/compile.ts';
import { isQuick, sized } from '../lib/quick.ts';
import { type Figure, printFigures } from '../lib/report.ts';
import { alternate } from '../state/fleet.ts';
import { BUSY_USERS, closedLoop, logIn } from './loads.ts';
import { Service, WORKER } from './service.ts';

const RELEASE = ALL_RELEASES.at(-1) ?? '';
const ROUND_MS = sized(700, 20);
const WARM_UP_MS = sized(3000, 20);
/** The warm-up ends when a round saves less than this share of the CPU time of a request, twice in a row. */
const LEVEL_SHARE = 0.03;

/** Gives all services the same number of rounds. CPU time per request falls in steps, so separate warm-ups could end on different plateaus. */
async function warmUp(sides: readonly Service[]): Promise<void> {
  for (const service of sides) {
    await logIn(service, BUSY_USERS);
    await closedLoop(service, { path: '/read', clients: 32, users: BUSY_USERS })(WARM_UP_MS);
  }
  const least = new Map<Service, number>();
  for (let level = 0; level < 2; ) {
    level += 1;
    for (const service of sides) {
      const cost = await costOfWrite(service);
      const before = least.get(service) ?? Number.POSITIVE_INFINITY;
      if (cost <= before * (1 - LEVEL_SHARE)) level = 0;
      least.set(service, Math.min(before, cost));
    }
    if (isQuick) return;
  }
}

/** Runs a round of the warm-up. The result is proportional to the CPU time of a request. */
async function costOfWrite(service: Service): Promise<number> {
  const round = closedLoop(service, { path: '/write', clients: 32, users: BUSY_USERS });
  const before = service.cpuTicks;
  const rate = await round(WARM_UP_MS);
  return (service.cpuTicks - before) / rate;
}

compileWorkers();
const folder = fileURLToPath(new URL('../.build', import.meta.url));
const program = await programOnRelease(RELEASE, workerFile(WORKER), folder);
const deployment = { replicas: sized(3, 2), redis: '', isDelayed: false };
// Two copies of one version can differ by 8 %, and the order of their rounds counts. So each version runs twice, in mirrored order.
const services = [
  await Service.start('default', deployment),
  await Service.start('default', { program, ...deployment }),
  await Service.start('default', { program, ...deployment }),
  await Service.start('default', deployment),
];
await warmUp(services);
const figures: Figure[] = [];
for (const path of ['/write', '/read'] as const) {
  for (const clients of [32, 1]) {
    const rounds = services.map((each) => closedLoop(each, { path, clients, users: BUSY_USERS }));
    const rates = await alternate(rounds.map((round) => () => round(ROUND_MS)));
    const [now = 0, before = 0, beforeAgain = 0, nowAgain = 0] = rates;
    figures.push({
      what: `\`${path}\`, ${clients} in flight`,
      unit: '×',
      value: (now + nowAgain) / (before + beforeAgain),
      atLeast: 1,
    });
  }
}
printFigures(figures);
process.exit();
