import { connect } from 'node:net';
import { errorCode } from '@ml/runtime/internal';
import type { HealthCheckConfig } from '../config/health-check-config.ts';
import type { HealthProbe } from './checked-instance.ts';

/** The requests of one check, as in a kubelet. */
const MAX_REQUESTS = 10;
const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];

interface Answer {
  readonly status: number;
  readonly location?: string | undefined;
}

/**
 * As a kubelet's probe, a check passes with a status from 200 to 399, or when a TCP connection opens. It follows redirects
 * to any port of the same host, and passes at a redirect to another host. The time limit is for all requests together.
 */
export function nodeHealthProbe({
  url,
  timeoutMs,
}: Pick<HealthCheckConfig, 'url' | 'timeoutMs'>): HealthProbe {
  return async () => {
    const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
    try {
      return await faultAt(new URL(url), signal);
    } catch (error) {
      if (signal.aborted) return `no answer in ${timeoutMs / 1000} s`;
      return errorCode(error) ?? 'closed without an answer';
    }
  };
}

async function faultAt(first: URL, signal: AbortSignal): Promise<string | undefined> {
  if (first.protocol === 'tcp:') return await connects(first, signal);
  let url = first;
  for (let sent = 0; sent < MAX_REQUESTS; sent++) {
    const { status, location } = await ask(url, signal);
    if (!location || !REDIRECTS.includes(status))
      return status >= 200 && status < 400 ? undefined : `status ${status}`;
    if (!URL.canParse(location, url.href)) return `status ${status} with an invalid location`;
    url = new URL(location, url);
    if (url.hostname !== first.hostname) return undefined;
  }
  return `${MAX_REQUESTS} redirects in a row`;
}

function connects({ hostname, port }: URL, signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve, reject) => {
    const host = hostname.replace(/^\[|\]$/g, '');
    const socket = connect({ host, port: Number(port), signal }, () => {
      resolve(undefined);
      socket.destroy();
    }).on('error', reject);
  });
}

/** Sends a GET, and discards the body. It does not verify a certificate, which rarely names a pod's IP. */
function ask(url: URL, signal: AbortSignal): Promise<Answer> {
  // An `import` of node:http would also load undici, which costs 10 MiB.
  const { get } =
    url.protocol === 'https:'
      ? process.getBuiltinModule('node:https')
      : process.getBuiltinModule('node:http');
  return new Promise((resolve, reject) => {
    get(url, { agent: false, rejectUnauthorized: false, signal }, (answer) => {
      resolve({ status: answer.statusCode ?? 0, location: answer.headers.location });
      // Closing with unread bytes resets the connection, which many servers log as an error.
      answer.on('error', reject).resume();
    })
      .on('error', reject)
      .on('close', reject);
  });
}
