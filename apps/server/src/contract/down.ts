import type { Issue } from './schema/cluster.ts';

const DOWN: readonly Issue['kind'][] = ['gone', 'silent', 'stuck', 'missing'];

/** The instances that are down or missing. A suspicion is not enough. */
export function downIn(issues: readonly Issue[]): readonly string[] {
  return issues.filter(({ kind }) => DOWN.includes(kind)).flatMap(({ ids }) => ids);
}
