import {
  ignoreUnhealthyStrategy,
  type MaxErrorsStrategy,
  quorumStrategy,
  type ReplicationStrategy,
} from '../lookup/replication-strategy.ts';

/** Derives `required()` for a strategy that implements `maxErrors()`. */
export function strategyOf(given: ReplicationStrategy | MaxErrorsStrategy): ReplicationStrategy {
  if (typeof given !== 'object' || !('maxErrors' in given)) return given;
  // A copy of a built-in strategy has both methods. The one that was replaced counts.
  const builtIn = [quorumStrategy, ignoreUnhealthyStrategy].find(
    ({ maxErrors }) => maxErrors === given.maxErrors,
  );
  if (builtIn !== undefined) return { ...builtIn, ...given };
  return {
    canExpand: given.canExpand,
    required: (_, found) =>
      found === undefined ? Number.POSITIVE_INFINITY : found.healthy - given.maxErrors(found),
  };
}
