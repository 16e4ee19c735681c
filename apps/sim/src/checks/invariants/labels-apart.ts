import type { Check } from './check.ts';

/** Clusters with different labels never see each other. The names of nodes begin with the name of their cluster. */
export function labelsStayApart(): Check {
  return {
    name: 'clusters with different labels stay apart',
    during: ({ nodes }) => {
      for (const { name, cluster, members, ring } of nodes) {
        const known = [
          ...members.map((member) => member.name),
          ...(ring?.instances.map(({ id }) => id) ?? []),
        ];
        const foreign = known.find((other) => !other.startsWith(`${cluster}-`));
        if (foreign !== undefined) return `${name} of cluster ${cluster} knows ${foreign}`;
      }
      return undefined;
    },
  };
}
