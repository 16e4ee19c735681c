import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';
import type { RunResult } from '@ml/sim';
import type { GoPeer, GoReplicaSet, GoStatus } from '../../harness/go-peer.ts';

/** Enough that each of four instances owns some. */
const KEYS = Array.from({ length: 64 }, (_, at) => at * 2 ** 26);

/** At 180 requests a second, `fetch` takes half a core, and opens spare connections that the peers close. */
const agent = new Agent({ keepAlive: true, maxSockets: 1 });

/** What one dskit process answers. */
export interface RealView {
  readonly isReady: boolean;
  readonly members: number;
  readonly instances: number;
  readonly unhealthy: number;
  readonly writes: boolean;
  readonly queries: boolean;
}

interface RingPage {
  readonly shards:
    | readonly { readonly id: string; readonly state: string; readonly address: string }[]
    | null;
}

/** dskit names the replicas and how many may fail, with Pyroscope's operations. `answers` says which of them would. */
export async function viewOf(
  peer: GoPeer,
  answers: (id: string, addr: string) => boolean,
): Promise<RealView> {
  const ready = await ask(peer, '/ready');
  const status: GoStatus = JSON.parse(await ask(peer, '/status'));
  const page: RingPage = JSON.parse(await ask(peer, '/ring-page'));
  const writes: readonly GoReplicaSet[] = JSON.parse(
    await ask(peer, '/get', { keys: KEYS, op: 'Write' }),
  );
  const queries: GoReplicaSet = JSON.parse(await ask(peer, '/replication-set?op=WriteNoExtend'));
  const shards = page.shards ?? [];
  const up = shards.filter(({ id, address }) => answers(id, address)).map(({ id }) => id);
  const succeeds = ({ error, instances, maxErrors }: GoReplicaSet): boolean =>
    !error && instances.filter((id) => !up.includes(id)).length <= maxErrors;
  return {
    isReady: ready === 'ready\n',
    members: status.numMembers,
    instances: shards.length,
    unhealthy: shards.filter(({ state }) => state === 'UNHEALTHY').length,
    writes: writes.every(succeeds),
    queries: succeeds(queries),
  };
}

function ask({ control }: GoPeer, path: string, body?: object): Promise<string> {
  const options = { agent, method: body ? 'POST' : 'GET', headers: { accept: 'application/json' } };
  return new Promise((resolve, reject) => {
    request(control.url + path, options, (answer) => resolve(text(answer)))
      .on('error', reject)
      .end(JSON.stringify(body));
  });
}

/** What is not measured is NaN or false, and passes no assertion. */
export function sampleOf(atMs: number, views: readonly RealView[]): RunResult['samples'][number] {
  const all = (name: 'members' | 'instances' | 'unhealthy'): number[] =>
    views.map((view) => view[name]);
  const failure = (path: 'writes' | 'queries'): string | undefined =>
    views.every((view) => view[path]) ? undefined : 'too few replicas';
  const [min, max] = [Math.min(...all('instances')), Math.max(...all('instances'))];
  const unhealthy = Math.max(...all('unhealthy'));
  const none = Number.NaN;
  return {
    atMs,
    live: views.length,
    ready: views.filter(({ isReady }) => isReady).length,
    membersMin: Math.min(...all('members')),
    membersMax: Math.max(...all('members')),
    instancesMin: min,
    instancesMax: max,
    closeUp: { unhealthy, strangers: none, remembered: none, queuedChanges: none },
    views: {
      writesFail: failure('writes'),
      queriesFail: failure('queries'),
      sizes: { 'store-gateway': { min, max, unhealthy } },
    },
    ...{ viewsEqual: false, lookupsAgree: false, lookupsSucceed: false },
    ...{
      isolated: none,
      suspicions: none,
      oldestHeartbeatMs: none,
      queued: none,
      bytesPerNodeS: none,
    },
  };
}
