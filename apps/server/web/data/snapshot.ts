import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { compareNames } from '../../src/verdicts/plan/names.ts';
import type { TokenTable } from '../../src/verdicts/plan/token-table.ts';
import { read, readTokens } from './api.ts';

/** A snapshot of a ring and its cluster, as the node saw it. */
export interface Snapshot {
  readonly cluster: ClusterView;
  /** By name, 2 before 10. */
  readonly instances: readonly InstanceView[];
  readonly tokens: TokenTable;
}

/** What to read. */
export interface SnapshotQuery {
  readonly ring: string | undefined;
  /** A past time in Unix milliseconds. Default: now. */
  readonly at?: number | undefined;
}

/** @param known tokens read before: they are read again only if they have changed. @throws {ApiError} */
export async function readSnapshot(
  query: SnapshotQuery,
  known?: TokenTable,
  signal?: AbortSignal,
): Promise<Snapshot> {
  const ask = async (): Promise<TokenTable> => await readTokens({ ...query }, signal);
  const [cluster, instances, first] = await Promise.all([
    read<ClusterView>('cluster', { ...query }, signal),
    read<readonly InstanceView[]>('instances', { ...query }, signal),
    known ?? ask(),
  ]);
  const tokens = first.version === cluster.ring.version ? first : await ask();
  return { cluster, instances: sorted(instances), tokens };
}

function sorted(instances: readonly InstanceView[]): readonly InstanceView[] {
  return instances.toSorted((a, b) => compareNames(a.id, b.id));
}
