import { parseAddress } from '@ml/transport';
import type { Endpoint } from '../members/endpoint.ts';
import { FRAME, partsOf, type ReceivedFrame, valueFrame } from './frames.ts';

/** The version of the framing: frames are numbered and acknowledged. */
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
export function handshakeOf({ type, body }: ReceivedFrame): Handshake {
  const [label, to, name, host, port, meta, version] =
    type === FRAME.handshake ? partsOf(body) : [];
  const address = parseAddress(`${String(host).includes(':') ? `[${host}]` : host}:${port}`);
  if (
    typeof label === 'string' &&
    typeof to === 'string' &&
    typeof name === 'string' &&
    name !== '' &&
    address !== undefined &&
    meta instanceof Uint8Array &&
    typeof version === 'number'
  ) {
    return { label, to, from: { name, address, meta } };
  }
  throw new TypeError('the first frame is no handshake');
}
