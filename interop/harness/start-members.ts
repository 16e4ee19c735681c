import { type GoPeer, GoPeers } from './go-peer.ts';
import type { Flags } from './managed-process.ts';
import { SHARED_RING, TsNode } from './ts-node.ts';

/** Starts a Go peer, which stops when `to` is disposed of. */
export async function startGo(
  to: AsyncDisposableStack,
  name: string,
  flags: Flags,
  join?: string,
): Promise<GoPeer> {
  const group = await GoPeers.start({ name, flags, ...(join && { join: [join] }) });
  return to.use(group).first;
}

/** Starts an `ml-server` in the Go peers' ring, which stops when `to` is disposed of. */
export async function startNode(
  to: AsyncDisposableStack,
  name: string,
  flags: Flags,
  join?: string,
): Promise<TsNode> {
  const all = { ...SHARED_RING, ...flags };
  return to.use(await TsNode.start({ name, flags: all, ...(join && { join: [join] }) }));
}
