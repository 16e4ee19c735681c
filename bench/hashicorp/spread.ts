import { setTimeout as delay } from 'node:timers/promises';
import { Host } from '../../interop/go-peers/hashicorp/host.ts';
import { Namespace } from '../../interop/harness/netns.ts';
import { workerFile } from '../lib/compile.ts';
import { sized } from '../lib/quick.ts';

/** The size of the cluster and of the work in both measurements. */
export const SPREAD: Readonly<Record<'members' | 'writes' | 'bytes' | 'broadcasts', number>> =
  sized(
    { members: 20, writes: 500, bytes: 700, broadcasts: 100 },
    { members: 2, writes: 5, bytes: 700, broadcasts: 2 },
  );
const FIRST_PORT = 7000;
const BROADCAST_INTERVAL_MS = 200;
const SETTLE_MS = sized(5000, 500);

/** The time until a burst of writes has reached all members, while this share of UDP packets is dropped. */
export async function burstMs(lossPercent: number): Promise<number> {
  await using namespace = await Namespace.create();
  const rule = `meta l4proto udp numgen random mod 100 < ${lossPercent} drop`;
  if (lossPercent > 0) {
    await namespace.exec(
      'nft',
      `table inet loss { chain in { type filter hook input priority 0; ${rule}; }; }`,
    );
  }
  const args = [SPREAD.members, SPREAD.writes, SPREAD.bytes].map(String);
  return Number(
    await namespace.exec(process.execPath, workerFile('hashicorp/workers/burst'), ...args),
  );
}

/** The percentage of members that a relayed broadcast reaches. Members take turns to send, and alternate between the sides. */
export async function reachPercent(
  sides: readonly ['go' | 'ours', 'go' | 'ours'],
): Promise<number> {
  await using namespace = await Namespace.create();
  await using even = await Host.start(sides[0], namespace, 'builds');
  await using odd = await Host.start(sides[1], namespace, 'builds');
  const members: { readonly host: Host; readonly name: string; readonly port: number }[] = [];
  for (let at = 0; at < SPREAD.members; at++) {
    const [host, port] = [at % 2 === 0 ? even : odd, FIRST_PORT + at];
    const join = members.map((member) => `127.0.0.1:${member.port}`);
    const name = await host.run('add', { name: 'member', port, join, keys: [], label: '' });
    members.push({ host, name, port });
  }
  await delay(SETTLE_MS);
  const origins = new Map<string, string>();
  while (origins.size < SPREAD.broadcasts) {
    for (const { host, name } of members) {
      const text = `relay ${origins.size}`;
      origins.set(text, name);
      await host.run('broadcast', { name, text });
      await delay(BROADCAST_INTERVAL_MS);
    }
  }
  await delay(SETTLE_MS);
  const events = [...(await even.run('events', {})), ...(await odd.run('events', {}))];
  const deliveries = events
    .filter(({ type, by, subject }) => type === 'message' && origins.get(subject) !== by)
    .map(({ by, subject }) => `${by} ${subject}`);
  return (100 * new Set(deliveries).size) / (origins.size * (SPREAD.members - 1));
}
