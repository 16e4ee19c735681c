import type { Member } from '@ml/gossip';

/** Another member, as the connections for messages know it. */
export type Endpoint = Pick<Member, 'name' | 'address' | 'meta'>;

/**
 * What a failed connection says about a member's process. `ended` is proof: another member answers at its address, or its
 * loopback port is closed. `refused` is not: a firewall that rejects looks the same as a closed port.
 */
export type DialResult = 'ended' | 'refused';
