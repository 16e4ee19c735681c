import { formatAddress } from '@ml/transport';
import type { HttpEndpoint } from '../products/product.ts';

/** How often each pod is asked. */
export const PROBE_MS = 5000;
/** How long a request may take. */
export const ANSWER_LIMIT_MS = 2000;

/** The pod accepted the connection, and sent no status in time. */
export const HANGS: string = `no answer in ${ANSWER_LIMIT_MS / 1000} s`;
/** The machine is lost, or a network policy drops the packets. */
export const NO_CONNECTION: string = `no connection in ${ANSWER_LIMIT_MS / 1000} s`;
export const REFUSED = 'ECONNREFUSED';

/** The status of a `/ready`, or why there is none. */
export type Answer = number | string;

/** Sends a GET request. Never rejects. */
export type AskReady = (url: string) => Promise<Answer>;

/** What `/ready` of a member has said. */
export interface Probe {
  /** Undefined until the first request ends. */
  readonly answer: Answer | undefined;
  /** When the answer last changed. */
  readonly sinceUnixMs: number;
  /** Whether this pod has ever accepted a request from this node. */
  readonly wasReached: boolean;
  /** The gossip ping that was sent when `/ready` fell silent. A process that answers it has only closed its port. */
  readonly ping?: 'pending' | 'answered' | 'missed' | undefined;
}

export function readyUrl({ scheme, port = 0, pathPrefix }: HttpEndpoint, host: string): string {
  return `${scheme}://${formatAddress({ host, port })}${pathPrefix}/ready`;
}
