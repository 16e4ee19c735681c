import { parseAddress } from '@ml/transport';
import type { Endpoint } from '../members/endpoint.ts';
import { FRAME, partsOf, type ReceivedFrame, valueFrame } from './frames.ts';

/** From this version on, frames are numbered and acknowledged. Release f3c18ef sends no version, and ignores it. */
const VERSION = 2;

/** What the member that dials says first. */
export interface Handshake {
  /** Name of the cluster. Other clusters are turned away. */
  readonly label: string;
  /** Name of the member that it wants. Another one can have its address by now. */
  readonly to: string;
  readonly from: Endpoint;
}

export function handshakeFrame({ label, to, from }: Handshake): Uint8Array {
  const { name, address, meta } = from;
  return valueFrame(FRAME.handshake, [label, to, name, address.host, address.port, meta, VERSION]);
}

/** @throws {TypeError} when the frame is something else */
export function handshakeOf({
  type,
  body,
}: ReceivedFrame): Handshake & { readonly isNumbered: boolean } {
  const [label, to, name, host, port, meta, version] =
    type === FRAME.handshake ? partsOf(body) : [];
  const address = parseAddress(`${String(host).includes(':') ? `[${host}]` : host}:${port}`);
  if (
    typeof label === 'string' &&
    typeof to === 'string' &&
    typeof name === 'string' &&
    name !== '' &&
    address !== undefined &&
    meta instanceof Uint8Array
  ) {
    return { label, to, from: { name, address, meta }, isNumbered: version !== undefined };
  }
  throw new TypeError('the first frame is no handshake');
}
