import { errorCode } from '@ml/runtime/internal';
import { formatAddress } from './address.ts';
import { BindError } from './errors.ts';
import type { Address } from './transport.ts';

/** Binds an address. 0.0.0.0 accepts IPv6 too if this machine has IPv6, as in Go. T-14 */
export async function bindAnyFamily<T>(at: Address, bind: (at: Address) => Promise<T>): Promise<T> {
  if (at.host !== '0.0.0.0') return await bind(at);
  try {
    return await bind({ host: '::', port: at.port });
  } catch (error) {
    if (!(error instanceof BindError) || isPortInUse(error)) throw error;
    return await bind(at); // this machine has no IPv6
  }
}

/** Whether another port may work. Windows answers EACCES for a port that it reserves, or that a socket holds exclusively. */
export function isPortUnavailable(error: Error): boolean {
  return isPortInUse(error) || (error instanceof BindError && errorCode(error.cause) === 'EACCES');
}

function isPortInUse(error: unknown): boolean {
  return error instanceof BindError && errorCode(error.cause) === 'EADDRINUSE';
}

/** Turns the system's refusal to bind into advice. */
export function bindError(at: Address, cause: Error, protocol?: 'UDP'): BindError {
  const where = protocol ? `${formatAddress(at)} (${protocol})` : formatAddress(at);
  return new BindError(`cannot listen on ${where}: ${adviceOf(cause)}`, { cause });
}

function adviceOf(cause: Error): string {
  switch (errorCode(cause)) {
    case 'EADDRINUSE':
      return 'another process has the port; stop it, or set the option bindPort to another';
    case 'EADDRNOTAVAIL':
      return 'this machine does not have that address; set the option bindAddresses to one that it has';
    case 'EACCES':
      return 'not permitted; set the option bindPort to a port from 1024 up that the system does not reserve';
    default:
      return cause.message;
  }
}
