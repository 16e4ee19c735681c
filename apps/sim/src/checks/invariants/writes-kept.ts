import type { Check } from './check.ts';

/** Writes, and the nodes that have them. */
export interface Writes {
  /** Items that a CAS has accepted, if the process that wrote them still runs. */
  readonly accepted: () => readonly { readonly cluster: string; readonly item: string }[];
  /** The items that a node has; undefined when it has no value. */
  readonly held: (node: string) => ReadonlySet<string> | undefined;
}

/** In the end, all nodes have every write that a CAS has accepted, unless the process that wrote it has ended. */
export function acceptedWritesAreKept(ledger: Writes): Check {
  return {
    name: 'accepted writes are kept',
    atEnd: ({ nodes }) => {
      const writes = ledger.accepted();
      for (const { name, cluster, ring } of nodes) {
        if (ring === undefined) continue;
        const items = ledger.held(name);
        const lost = writes.find(
          (write) => write.cluster === cluster && items?.has(write.item) !== true,
        );
        if (lost !== undefined) return `${name} does not hold ${lost.item}, which was accepted`;
      }
      return undefined;
    },
  };
}
