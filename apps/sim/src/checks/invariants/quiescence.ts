import type { Check } from './check.ts';

/** In the end, no member is suspect and no messages about members are gossiped any more. */
export function comesToRest(): Check {
  return {
    name: 'no suspicion or broadcast is left at the end',
    atEnd: ({ nodes }) => {
      for (const { name, members, queuedBroadcasts } of nodes) {
        const suspect = members.find(({ state }) => state === 'suspect');
        if (suspect !== undefined) return `${name} still suspects ${suspect.name}`;
        if (queuedBroadcasts > 0) return `${name} still has ${queuedBroadcasts} broadcasts to send`;
      }
      return undefined;
    },
  };
}
