import type { Member } from '@ml/gossip';
import type { KvEvent } from '@ml/kv';
import { type ClusterNode, type ClusterOptions, prepareCluster } from '../base/cluster-node.ts';
import { MessageTransport } from './message-transport.ts';

const NO_META = new Uint8Array(0);

/**
 * As {@link prepareCluster}, but gossip packets for some members travel over persistent connections, which saves the TCP
 * and TLS handshake for each packet. Failure detection is unchanged: only probes declare a member dead. S-50
 *
 * @param isPeer tells from its metadata whether a member was also created by this function. Others must not be dialled:
 * dskit logs an error for each such connection.
 */
export function prepareConnectedCluster(
  options: ClusterOptions,
  isPeer: (member: Member) => boolean,
): ClusterNode {
  const ignore = (): void => {};
  const transport = new MessageTransport({
    inner: options.transport,
    runtime: options.runtime,
    label: options.gossip?.label ?? '',
    self: () => ({ name: node.kv.name, address: node.address, meta: NO_META }),
    isGossipOnly: true,
    onFrame: ignore,
    onEnded: ignore,
    onReturned: ignore,
    onDropped: ignore,
  });
  const follow = (event: KvEvent): void => {
    if (!('member' in event) || event.member.name === node.kv.name) return;
    const { type, member } = event;
    if (type === 'suspected' || type === 'refuted') {
      transport.suspect(member.name, type === 'suspected');
    } else if (type === 'joined' || type === 'updated') {
      if (isPeer(member)) transport.connect(member);
      else transport.forget(member.name);
    } else if (type === 'left' || type === 'died') {
      transport.forget(member.name);
    }
  };
  const node = prepareCluster({
    ...options,
    transport,
    onEvent: (event) => {
      follow(event);
      options.onEvent?.(event);
    },
  });
  return node;
}
