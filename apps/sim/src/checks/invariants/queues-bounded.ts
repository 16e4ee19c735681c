import type { Check } from './check.ts';

/** Number of timers and packets that may wait for each node. */
const PENDING_PER_NODE = 20_000;
/** Number of changes that may wait: two queues of 4096. */
const MAX_QUEUED_CHANGES = 2 * 4096;

/**
 * Queues do not grow without limit: there is at most one broadcast for each member that the node has known. It can have
 * forgotten some: while it is alone, there is nobody to send to.
 */
export function queuesAreBounded(): Check {
  const known = new Map<string, Set<string>>();
  return {
    name: 'queues stay short',
    during: ({ nodes, pendingEvents }) => {
      for (const { name, members, queuedBroadcasts, queuedChanges } of nodes) {
        const names = known.get(name) ?? new Set();
        for (const member of members) names.add(member.name);
        known.set(name, names);
        if (queuedBroadcasts > names.size) {
          return `${name} has ${queuedBroadcasts} broadcasts about ${names.size} members`;
        }
        if (queuedChanges > MAX_QUEUED_CHANGES)
          return `${name} has ${queuedChanges} changes queued`;
      }
      const most = PENDING_PER_NODE * Math.max(1, nodes.length);
      return pendingEvents > most ? `${pendingEvents} events wait to happen` : undefined;
    },
  };
}
