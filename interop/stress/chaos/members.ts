import { join } from 'node:path';
import { execPath } from 'node:process';
import { serverMain } from '../../harness/build.ts';
import { bundleProgram } from '../../harness/bundle-program.ts';
import { ControlClient } from '../../harness/control-client.ts';
import type { FaultSite } from '../../harness/faultnet.ts';
import { GoPeers } from '../../harness/go-peer.ts';
import { ManagedProcess } from '../../harness/managed-process.ts';
import { BUILD_DIR } from '../../harness/paths.ts';
import { rssMiB } from '../../harness/process-usage.ts';
import { type Item, instanceText, type MemberSettings, type MemberView } from './protocol.ts';

const ITEMS_KEY = 'chaos/items';
const GOSSIP_PORT = 7946;

/** Where and with whom a member runs. A restart uses the same. */
export interface MemberPlace {
  readonly name: string;
  readonly site: FaultSite;
  readonly join: readonly string[];
  readonly tokensFile: string;
}

/** A process that is a member of the cluster. */
export interface RunningMember {
  readonly process: ManagedProcess;
  /** Resolves when the member has accepted the item. */
  write(item: Item): Promise<void>;
  view(): Promise<MemberView>;
  /** Only members of ours have a clock that can be wrong. */
  setClock?(aheadMs: number): Promise<void>;
}

/** Starts a member of the pinned dskit. */
export async function startGoMember(place: MemberPlace): Promise<RunningMember> {
  const { name, site } = place;
  const { process, first: peer } = await GoPeers.start({
    name,
    namespace: site.namespace,
    bindAddress: site.address,
    join: place.join,
    flags: { 'memberlist.bind-port': GOSSIP_PORT, 'ring.tokens-file-path': place.tokensFile },
  });
  return {
    process,
    write: async ({ id, version }) => {
      const set = [{ id, addr: name, timestamp: version }];
      await peer.changeRing({ key: ITEMS_KEY, set });
    },
    view: async () => {
      const [alive, ring, items, events] = await Promise.all([
        peer.aliveNames(),
        peer.ring(),
        peer.ring(ITEMS_KEY),
        peer.events(),
      ]);
      return {
        alive,
        ring: Object.fromEntries(
          ring.map(({ id, state, tokens }) => [id, instanceText(state, tokens)]),
        ),
        items: Object.fromEntries(items.map(({ id, timestamp }) => [id, timestamp])),
        deaths: events.flatMap(({ type, to, member }) =>
          type === 'member' && to === 'dead' && member !== undefined ? [member] : [],
        ),
        memoryBytes: rssMiB(process.pid) * 2 ** 20,
      };
    },
  };
}

/** Starts a member of ours. {@link buildMemberProgram} must have been called before. */
export async function startTsMember(place: MemberPlace): Promise<RunningMember> {
  const { name, site, join: seeds, tokensFile } = place;
  const settings: MemberSettings = {
    name,
    bindAddress: site.address,
    controlAddress: site.namespace.address,
    join: seeds,
    tokensFile,
  };
  const process = await ManagedProcess.start({
    name,
    command: execPath,
    args: [PROGRAM, JSON.stringify(settings)],
    namespace: site.namespace,
  });
  const { controlUrl } = await process.firstJson<{ readonly controlUrl: string }>();
  const control = new ControlClient(controlUrl);
  return {
    process,
    write: async (item) => {
      await control.post('/write', item);
    },
    view: async () => await control.get('/view'),
    setClock: async (aheadMs) => {
      await control.post('/clock', aheadMs);
    },
  };
}

const PROGRAM = join(BUILD_DIR, 'chaos/member-program.js');

/** Compiles the program of our members. */
export async function buildMemberProgram(): Promise<void> {
  await serverMain();
  await bundleProgram(join(import.meta.dirname, 'member-program.ts'), PROGRAM);
}
