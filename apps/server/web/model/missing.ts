import { onsetsOf } from '../../src/contract/issue-words.ts';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';

/** An instance in a list. One that is missing has no entry in the ring any more, and its heartbeat is the time of its end. */
export type Listed = InstanceView & { readonly missing?: 'crashed' | 'left' };

/** The instances of a ring, and after them the missing ones. Every list of instances shows both. */
export function listedIn({
  cluster,
  instances,
}: {
  readonly cluster: Pick<ClusterView, 'issues'>;
  readonly instances: readonly InstanceView[];
}): readonly Listed[] {
  // The two lists arrive apart, so for a moment both can have an instance.
  const inRing = new Set(instances.map(({ id }) => id));
  const missing = cluster.issues
    .filter(({ kind }) => kind === 'missing')
    .flatMap((issue) =>
      onsetsOf(issue).map(
        ({ id, since }): Listed => ({
          id,
          zone: issue.zone ?? '',
          addr: '',
          tokens: 0,
          healthy: false,
          ring: { state: 'LEFT', healthy: false, heartbeat: since, registered: 0, readOnly: false },
          holds: 0,
          lostIfDown: 0,
          missing: issue.crashed ? 'crashed' : 'left',
        }),
      ),
    );
  return [...instances, ...missing.filter(({ id }) => !inRing.has(id))];
}
