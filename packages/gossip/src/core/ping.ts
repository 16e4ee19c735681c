import type { Ping } from '../wire/index.ts';
import type { Self } from './context.ts';

/** A ping from this member to the one of that name. */
export function pingFrom(self: Self, seqNo: number, node: string): Ping {
  return {
    type: 'ping',
    seqNo,
    node,
    sourceAddr: self.ip,
    sourcePort: self.address.port,
    sourceNode: self.name,
  };
}
