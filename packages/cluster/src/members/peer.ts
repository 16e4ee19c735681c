import type { Member } from '@ml/gossip';

/** Another member, as the connections for messages know it. */
export type Peer = Pick<Member, 'name' | 'address' | 'meta'>;
