import type { Resolver } from '@ml/dns-discovery';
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
  /** For discovery: the entries of the option `join`, and the means to look them up and dial them. */
  readonly join: readonly string[];
  readonly defaultPort: number;
  readonly resolver: Resolver;
  readonly transport: Transport;
  readonly label: string;
}
