/** A member of a cluster as `joinCluster` makes it, in a process of its own. Its parent asks it what it sees. */
import { joinCluster } from '@ml/cluster';

/** The answer comes as soon as all of it is so. */
export interface MemberRequest {
  /** There are so many members. */
  readonly members?: number;
  /** This one is no member any more, and no key belongs to it. */
  readonly gone?: string;
}

export interface MemberAnswer {
  readonly id: string;
  readonly address: string;
  /** How many members have gone so far. */
  readonly gone: number;
  readonly unixMs: number;
}

const KEYS = Array.from({ length: 100 }, (_, at) => `customer-${at}`);

const [host = '127.0.0.1', ...join] = process.argv.slice(2);
const cluster = await joinCluster({ host, port: 0, join });
let gone = 0;
process.on('message', (request: MemberRequest) => void until(request).then(answer));
process.on('disconnect', () => process.exit());
answer();
for await (const event of cluster.events()) if (event.type === 'leave') gone += 1;

async function until(request: MemberRequest): Promise<void> {
  const events = cluster.events();
  while (!isSo(request)) await events.next();
  await events.return?.();
}

function isSo(request: MemberRequest): boolean {
  const { members } = cluster;
  if (request.members !== undefined && members.length !== request.members) return false;
  if (members.some(({ id }) => id === request.gone)) return false;
  return KEYS.every((key) => cluster.owner(key).id !== request.gone);
}

function answer(): void {
  const { self, address } = cluster;
  const message: MemberAnswer = { id: self.id, address, gone, unixMs: Date.now() };
  process.send?.(message);
}
