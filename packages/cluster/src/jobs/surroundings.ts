import type { Seeds } from '@ml/gossip/join';
import type { Registerer } from '@ml/metrics';
import type { Runtime } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import type { Members } from '../members/members.ts';
import type { Membership } from '../members/membership.ts';
import type { Peer } from '../members/peer.ts';
import type { MessageService } from '../messages/message-service.ts';

/** What jobs need of the cluster. */
export interface Surroundings {
  readonly runtime: Runtime;
  readonly metrics: Registerer;
  /** Fires when jobs are to stop. */
  readonly signal: AbortSignal;
  readonly members: Pick<Membership, keyof Members | 'peer' | 'get'>;
  readonly messages: Pick<MessageService, 'handle' | 'request' | 'multicast'>;
  /** The live members with their addresses, this one included. */
  readonly gossipMembers: () => readonly Peer[];
  /** For discovery: what the option `join` resolves to, and the means to dial it. */
  readonly seeds: Pick<Seeds, 'lookUp'>;
  readonly transport: Transport;
  readonly label: string;
}
