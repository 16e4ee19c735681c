import { printable } from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import type { HttpEndpoint } from '../products/product.ts';

/** How often each pod is asked. */
export const PROBE_MS = 5000;
/** How long a request may take. */
export const ANSWER_LIMIT_MS = 2000;
/** Characters of a pod's text that are shown. */
const MAX_EXCERPT = 200;

/** The pod accepted the connection, and sent no status in time. */
export const HANGS: string = `no answer in ${ANSWER_LIMIT_MS / 1000} s`;
/** As {@link HANGS}, of a pod that has never answered. This node's sidecar accepts a connection that a network policy drops. */
const NEVER_ANSWERED: string = `${HANGS}, and none so far`;
/** The machine is lost, or a network policy drops the packets. */
export const NO_CONNECTION: string = `no connection in ${ANSWER_LIMIT_MS / 1000} s`;
export const REFUSED = 'ECONNREFUSED';
/** A proxy, such as the sidecar of a service mesh, has sent an error of its own. */
export const PROXY_ERROR = 'an error from a proxy';

/** The status of a `/ready`, or why there is none. */
export type Answer = number | string;

export interface Reply {
  readonly answer: Answer;
  /** The product's own reason: an {@link excerpt} of the body of a 5xx. With {@link HANGS}, that of the last late response. */
  readonly body?: string | undefined;
}

/** Sends a GET request. Never rejects. */
export type AskReady = (url: string) => Promise<Reply>;

/** What `/ready` of a member has said. */
export interface Probe {
  /** Undefined until the first request ends. */
  readonly answer: Answer | undefined;
  readonly body?: Reply['body'];
  /** When the answer last changed, or a process with a closed port stopped answering pings. */
  readonly sinceUnixMs: number;
  /** Whether this pod has ever answered this node. */
  readonly wasReached: boolean;
  /** Whether this very process is known to have listened. One that has just restarted gossips before it does. */
  readonly hasServed?: boolean;
  /** The last gossip ping since `/ready` fell silent. A process that answers it has only closed its port. */
  readonly ping?: 'pending' | 'answered' | 'missed' | undefined;
}

export function readyUrl(http: HttpEndpoint, host: string, ownPort?: number): string {
  const { scheme, pathPrefix } = http;
  const port = ownPort ?? http.port ?? 0;
  return `${scheme}://${formatAddress({ host, port })}${pathPrefix}/ready`;
}

/** Whether a pod took the request, and a readiness probe of Kubernetes would fail too. */
export function isUnready(answer: Answer): boolean {
  return answer === HANGS || Number(answer) >= 500;
}

/** A redirect or a 404 shows a wrong port or path. */
export function isFromProduct(answer: Answer): boolean {
  return answer === 200 || isUnready(answer);
}

/** Whether nothing came back from the pod's machine. */
export function isSilence(answer: Answer | undefined): boolean {
  const isUnreachable = /^E(HOSTUNREACH|NETUNREACH|TIMEDOUT|PERM|ACCES)$/.test(`${answer}`);
  return isUnreachable || [NO_CONNECTION, NEVER_ANSWERED, PROXY_ERROR].includes(`${answer}`);
}

/** Only a pod that has answered, be it late, can be said to hang. */
export function judged(reply: Reply, hasAnswered: boolean): Reply {
  const isUnknown = reply.answer === HANGS && reply.body === undefined && !hasAnswered;
  return isUnknown ? { answer: NEVER_ANSWERED } : reply;
}

/** The start of a pod's text, as one printable line. Undefined if it is blank. */
export function excerpt(text: string): string | undefined {
  const chars = [...printable(text.replace(/\s+/g, ' ').trim())];
  const start = chars.slice(0, MAX_EXCERPT).join('');
  return chars.length > MAX_EXCERPT ? `${start}…` : start || undefined;
}
