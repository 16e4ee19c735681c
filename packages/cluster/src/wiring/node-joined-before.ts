import type { Logger } from '@ml/runtime';
import { BindError } from '@ml/transport';
import type { Cluster } from '../api.ts';

/** On `globalThis`, because a hot reload or a second bundle evaluates this module again. */
const OPEN_MEMBERS = Symbol.for('@ml/cluster/open-members');

const ADVICE =
  'this process has already joined with the same options, as happens on a hot reload or with a second bundled copy. Keep one member: `const cluster = await (globalThis.cluster ??= joinCluster(options))`, or close the old one first. Give members that are meant to share a process different names';

/** What tells the members of one process apart. */
interface Identity {
  readonly label?: string | undefined;
  readonly name?: string | undefined;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly join?: string | readonly string[] | undefined;
}

/**
 * Joins, and says what to do if the process has an open member with the same options. That member would continue answering
 * requests and running jobs with old code.
 */
export async function warnIfJoinedBefore(
  { label, name, host, port, join }: Identity,
  log: Logger,
  start: () => Promise<Cluster>,
): Promise<Cluster> {
  // Tests put many members into one process, and ask for any free port.
  if (port === 0) return await start();
  const shared: typeof globalThis & { [OPEN_MEMBERS]?: Set<{ readonly key: string }> } = globalThis;
  shared[OPEN_MEMBERS] ??= new Set();
  const open = shared[OPEN_MEMBERS];
  const entry = { key: JSON.stringify([label, name, host, port, join]) };
  const isRepeated = [...open].some(({ key }) => key === entry.key);
  open.add(entry);
  try {
    const cluster = await start();
    void cluster.kv.ended().then(() => open.delete(entry));
    if (isRepeated) log.warn({ label, address: cluster.address }, ADVICE);
    return cluster;
  } catch (error) {
    open.delete(entry);
    if (!isRepeated || !(error instanceof BindError)) throw error;
    throw new BindError(`port ${port} is in use: ${ADVICE}`, { cause: error.cause });
  }
}
