import { getHeapStatistics } from 'node:v8';
import { portOf } from '@ml/kv/internal';
import type { Logger } from '@ml/runtime';
import { formatAddress } from '@ml/transport/internal';
import { readinessText } from '../member/member.ts';
import type { Server } from '../server.ts';

/** How many members, and how many keys, are written at most. */
const MAX_LISTED = 100;

/** Writes the state of the process to the log: readiness, services, members, keys, memory and open handles. S-5 */
export async function dumpState(server: Server, log: Logger): Promise<void> {
  const { member } = server;
  const status = portOf(member.kv).status();
  const out = log.child({ dump: 'state' });
  out.info({ readiness: readinessText(await member.readiness()).trim(), http: server.url }, 'node');
  for (const { name, state } of member.services()) out.info({ service: name, state }, 'service');
  out.info(
    {
      healthScore: status.healthScore,
      isolated: status.isolated,
      members: status.members.length,
      queuedLocal: status.queued.local,
      queuedGossip: status.queued.gossip,
      queuedBytes: status.queued.bytes,
    },
    'gossip',
  );
  for (const { name, address, state } of status.members.slice(0, MAX_LISTED)) {
    out.info({ member: name, address: formatAddress(address), state }, 'member');
  }
  for (const { key, version, codecId, sizeBytes } of status.store.slice(0, MAX_LISTED)) {
    out.info({ key, version, codec: codecId, bytes: sizeBytes }, 'key');
  }
  const { heapUsed, rss } = process.memoryUsage();
  const { heap_size_limit: heapLimit } = getHeapStatistics();
  out.info({ rss, heapUsed, heapLimit, uptimeS: Math.round(process.uptime()) }, 'process');
  for (const [resource, count] of resources()) out.info({ resource, count }, 'active resource');
}

/** How many handles of each kind keep the process alive. */
function resources(): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const kind of process.getActiveResourcesInfo())
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return counts;
}
