import { createSocket } from 'node:dgram';
import type { Seed } from './advertise.ts';
import { isUnicast } from './interfaces.ts';
import { parseIp } from './ip.ts';

/** The most seeds whose route is looked up. The members of a cluster are in only a few networks. */
const MAX_ROUTES = 16;
/** The port that the UDP socket connects to. Any port will do, since no packet is sent. */
const DISCARD_PORT = 9;

/** The seeds among these hosts that are IPs, with the source address that the system would use for each. */
export async function routeSeeds(hosts: readonly string[]): Promise<readonly Seed[]> {
  const seeds: Seed[] = [];
  for (const host of hosts) {
    const ip = parseIp(host);
    if (ip === undefined) continue;
    seeds.push({ ip, source: seeds.length < MAX_ROUTES ? await sourceFor(host) : undefined });
  }
  return seeds;
}

/**
 * The source address that the system would use to reach `host`. Connecting a UDP socket selects a route without sending
 * a packet.
 */
function sourceFor(host: string): Promise<Uint8Array | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    const finish = (source?: Uint8Array): void => {
      socket.close();
      // On Deno, the socket reports 0.0.0.0 as its address, which counts as unknown.
      resolve(source && isUnicast(source) ? source : undefined);
    };
    socket.once('error', () => finish());
    socket.once('connect', () => finish(parseIp(socket.address().address)));
    socket.connect(DISCARD_PORT, host);
  });
}
