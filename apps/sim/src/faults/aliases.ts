// A fault has one name for servers and for programs. Each engine implements some faults under an earlier name, which
// scenario files can still use; these functions translate to that.

import type { DnsFault as ProgramDnsFault } from '../world/program/name-service.ts';
import type { DnsFault as ServerDnsFault } from '../world/servers/dns.ts';
import type { TimelineEntry } from './timeline.ts';
import type { PROGRAMS_ONLY, SERVERS_ONLY, Verb } from './verbs.ts';

/** The DNS faults that a program can have, by each of their names. */
export const PROGRAM_DNS_FAULTS: Readonly<Partial<Record<string, ProgramDnsFault>>> = {
  down: 'down',
  outage: 'down',
  stale: 'stale',
  partial: 'partial',
};

/** The verbs that the engine for `ml-server` can get from {@link forServers}. */
export type ServerVerb = Exclude<
  Verb,
  (typeof PROGRAMS_ONLY)[number] | 'note' | 'deploy' | 'break_link' | 'break_dns'
>;

/** The verbs that the engine for programs can get from {@link forPrograms}. */
export type ProgramVerb = Exclude<
  Verb,
  keyof typeof SERVERS_ONLY | 'note' | 'rolling_update' | 'block' | 'dns'
>;

/** An entry as the engine for `ml-server` carries it out. */
export function forServers(entry: TimelineEntry): TimelineEntry {
  const { deploy, break_link: link, break_dns: dns, mode, ...rest } = entry;
  if (dns !== undefined) {
    const fault: ServerDnsFault = dns === 'down' ? 'outage' : dns;
    return { ...rest, dns: { fault } };
  }
  if (link !== undefined) {
    return mode === 'one-way'
      ? { ...rest, block: link }
      : { ...rest, partition: [link.from, link.to] };
  }
  if (deploy === undefined) return entry;
  const { nodes = ['all'], pause = 10_000, graceful = true, config, in_place: inPlace } = deploy;
  const address = inPlace ? 'same' : 'new';
  return {
    ...rest,
    rolling_update: {
      nodes,
      pause,
      graceful,
      config,
      address,
      wait_ready: deploy.wait_ready,
      by_zone: deploy.by_zone,
      down_for: deploy.down_for,
    },
  };
}

/** An entry as the engine for programs carries it out. */
export function forPrograms(entry: TimelineEntry): TimelineEntry {
  const { rolling_update: update, block, dns, ...rest } = entry;
  if (block !== undefined) return { ...rest, break_link: block, mode: 'one-way' };
  if (dns !== undefined) return { ...rest, break_dns: dns.fault };
  if (update === undefined) return entry;
  return {
    ...rest,
    deploy: { surge: 0, pause: update.pause, in_place: update.address === 'same' },
  };
}
