import { get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import { connect } from 'node:net';
import { errorCode } from '@ml/runtime/internal';
import type { HealthCheckConfig } from '../config/health-check-config.ts';
import type { HealthProbe } from './checked-instance.ts';

/** As a kubelet's probe, it passes with a status from 200 to 399, or when a TCP connection opens. */
export function nodeHealthProbe({
  url,
  timeoutMs,
}: Pick<HealthCheckConfig, 'url' | 'timeoutMs'>): HealthProbe {
  return async () => {
    const answer = await probeUrl(url, timeoutMs);
    if (typeof answer !== 'number') return answer;
    return answer >= 200 && answer < 400 ? undefined : `status ${answer}`;
  };
}

/**
 * Resolves to the HTTP status, to 200 if a `tcp://` URL accepts a connection, or to why there is no answer. It does not
 * verify a certificate, which rarely names a pod's IP. It sends no credentials, follows no redirect and discards the body.
 */
function probeUrl(url: string, timeoutMs: number): Promise<number | string> {
  if (!URL.canParse(url)) return Promise.resolve('not a valid URL');
  const { protocol, hostname, port } = new URL(url);
  const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
  return new Promise((resolve) => {
    const fail = (error: Error): void =>
      resolve(
        signal.aborted ? `no answer in ${timeoutMs / 1000} s` : (errorCode(error) ?? 'failed'),
      );
    if (protocol === 'tcp:') {
      const socket = connect(
        { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port), signal },
        () => {
          resolve(200);
          socket.destroy();
        },
      ).on('error', fail);
      return;
    }
    const get = protocol === 'https:' ? httpsGet : httpGet;
    get(url, { agent: false, rejectUnauthorized: false, signal }, (answer) => {
      resolve(answer.statusCode ?? 'no status');
      // Closing with unread bytes resets the connection, which many servers log as an error.
      answer.on('error', fail).resume();
    })
      .on('error', fail)
      .on('close', () => resolve('closed without an answer'));
  });
}
