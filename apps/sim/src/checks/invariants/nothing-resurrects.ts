import type { Check } from './check.ts';

/** The instances that have left the ring. */
export interface Departures {
  /** Instances that left gracefully and have not been started since. */
  readonly gone: ReadonlySet<string>;
}

/**
 * An instance that has left does not come back. A node that has seen it leave never sees it again, and in the end no node
 * sees it.
 */
export function nothingResurrects({ gone }: Departures): Check {
  const missing = new Map<string, Set<string>>();
  return {
    name: 'removed instances stay removed',
    during: ({ nodes }) => {
      for (const { name, lives, ring } of nodes) {
        if (ring === undefined) continue;
        const processKey = `${name} ${lives}`;
        const before = missing.get(processKey) ?? new Set<string>();
        const visible = new Set(ring.instances.map(({ id }) => id));
        const back = [...before].find((id) => gone.has(id) && visible.has(id));
        missing.set(processKey, new Set([...gone].filter((id) => !visible.has(id))));
        if (back !== undefined) return `${back}, which has left, is back in the ring of ${name}`;
      }
      return undefined;
    },
    atEnd: ({ nodes }) => {
      for (const { name, ring } of nodes) {
        const left = ring?.instances.find(({ id }) => gone.has(id));
        if (left !== undefined)
          return `${left.id}, which has left, is still in the ring of ${name}`;
      }
      return undefined;
    },
  };
}
