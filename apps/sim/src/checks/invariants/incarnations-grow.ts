import type { Check, SeenMember } from './check.ts';

/**
 * A process never sees the incarnation of a member fall. Members that died or left are an exception: they can be forgotten,
 * and then come back with a small incarnation.
 */
export function incarnationsGrow(): Check {
  const seen = new Map<string, ReadonlyMap<string, SeenMember>>();
  return {
    name: 'incarnations never fall',
    during: ({ nodes }) => {
      let fault: string | undefined;
      const present = new Set<string>();
      for (const node of nodes) {
        const processKey = `${node.name} ${node.lives}`;
        present.add(processKey);
        const before = seen.get(processKey);
        for (const member of node.members) {
          const known = before?.get(member.name);
          if (known === undefined || known.state === 'dead' || known.state === 'left') continue;
          if (member.incarnation >= known.incarnation) continue;
          fault ??= `${node.name} saw the incarnation of ${member.name} fall from ${known.incarnation} to ${member.incarnation}`;
        }
        seen.set(processKey, new Map(node.members.map((member) => [member.name, member])));
      }
      // A node that is paused keeps its record. Only records of earlier processes are deleted.
      for (const processKey of [...seen.keys()]) {
        const [name = '', lives] = processKey.split(' ');
        const newer = nodes.some((node) => node.name === name && String(node.lives) !== lives);
        if (newer && !present.has(processKey)) seen.delete(processKey);
      }
      return fault;
    },
  };
}
