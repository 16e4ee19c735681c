import { DialError } from '@ml/transport';
import {
  CONNECT_LIMIT_MS,
  type DialOptions,
  dial,
  dialResultOf,
  WrongMemberError,
} from './dial.ts';

/** A member that is asked for somebody else says who it is, and hangs up. Real ids end in a random suffix. */
const NOBODY = '?';

/** Who is at an address. `vacant`: a loopback address refused, which no firewall between hosts can fake. */
export type AddressProbe =
  | { readonly type: 'member'; readonly id: string }
  | { readonly type: 'vacant' | 'refused' | 'silent' };

/** Dials an address to learn which member of this cluster listens there. Never rejects. */
export async function identify(
  options: Omit<DialOptions, 'handshake'> & Omit<DialOptions['handshake'], 'to'>,
): Promise<AddressProbe> {
  const { label, from, to, runtime } = options;
  const startedAt = runtime.clock.now();
  const error: unknown = await dial({ ...options, handshake: { label, from, to: NOBODY } }).catch(
    (reason: unknown) => reason,
  );
  if (error instanceof WrongMemberError) return { type: 'member', id: error.found };
  if (error instanceof DialError) {
    if (error.reason !== 'refused') return { type: 'silent' };
    return { type: dialResultOf(error, to.host) === 'ended' ? 'vacant' : 'refused' };
  }
  // Another cluster, or a proxy without a backend, hangs up. A blocked process accepts and says nothing.
  return { type: runtime.clock.now() - startedAt < CONNECT_LIMIT_MS ? 'refused' : 'silent' };
}
