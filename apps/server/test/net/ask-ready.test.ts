import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { fastify } from 'fastify';
import { expect, test } from 'vitest';
import { nodeAskReady } from '../../src/http/node-ask-ready.ts';
import { HANGS, PROXY_ERROR, REFUSED } from '../../src/watch/ready-probe.ts';

function askStatus() {
  const ask = nodeAskReady();
  return async (url) => (await ask(url)).answer;
}

test('reports the status, follows no redirect, and shares a request between callers', async () => {
  const app = fastify({ forceCloseConnections: true });
  let requests = 0;
  app.get('/ready', async () => `ready ${++requests}`);
  app.get('/moved/ready', (_request, reply) => reply.redirect('/ready'));
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  const ask = askStatus();
  try {
    const answers = await Promise.all(['', '', '/moved'].map((path) => ask(`${url}${path}/ready`)));
    expect([answers, requests]).toEqual([[200, 200, 302], 1]);
  } finally {
    await app.close();
  }
  expect(await ask(`${url}/ready`)).toBe('ECONNREFUSED');
  expect(await ask('http://127.0.0.1:99999/ready')).toBe('not a valid URL');
});

test('keeps its connection, replaces one that the server drops, and tells a hang', async ({
  onTestFinished,
}) => {
  const plan = ['answer', 'answer', 'drop', 'answer', 'hang'];
  let connections = 0;
  const server = createServer((request, reply) => {
    const step = plan.shift();
    if (step === 'answer') reply.end('ready');
    if (step === 'drop') request.socket.destroy();
  }).on('connection', () => connections++);
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const ask = askStatus();
  const answers = [];
  while (plan.length > 0) {
    answers.push(await ask(`http://127.0.0.1:${server.address().port}/ready`));
    await new Promise(setImmediate);
  }
  expect([answers, connections]).toEqual([[200, 200, 200, HANGS], 2]);
});

test.each([
  [['HTTP/1.1 5', '03 No\r\nContent-Le', 'ngth: 2\r\n\r\nn', 'o'], 503],
  [['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n', '2\r\nok\r\n', '0\r\n\r\n'], 200],
  [['HTTP/1.0 200 OK\r\n\r\nready', null], 200],
  [['HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n', null], 200],
  [['HTTP/1.1 500 No\r\n\r\n', 'x'.repeat(100_000)], 500],
  [['HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 2', '00 OK\r\nContent-Length: 0\r\n\r\n'], 200],
  [['HTTP/1.1 200 OK\r\nContent-Le', null], 'closed without an answer'],
  [['HTTP/1.1 200 OK\r\nContent-Le'], HANGS],
  [['SSH-2.0-OpenSSH_9.2\r\n'], 'the answer is not HTTP'],
  [[null], 'closed without an answer'],
])('reads the response %#, twice', async (parts, expected) => {
  const server = createTcpServer({ noDelay: true }, (socket) => {
    socket.unref().on('error', () => {});
    socket.on('data', async () => {
      for (const part of parts) {
        if (part === null) socket.end();
        else await new Promise((resolve) => socket.write(part, () => setImmediate(resolve)));
      }
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const ask = askStatus();
  const url = `http://127.0.0.1:${server.address().port}/ready`;
  const answers = [await ask(url), await ask(url)];
  server.close();
  expect(answers).toEqual([expected, expected]);
});

test('asks over TLS, whatever the certificate names', async ({ onTestFinished }) => {
  const fixture = (name: string) =>
    readFileSync(
      new URL(`../../../../packages/transport/test/fixtures/tls/${name}.pem`, import.meta.url),
    );
  const https = { cert: fixture('stranger'), key: fixture('stranger-key') };
  const app = fastify({ https, forceCloseConnections: true });
  onTestFinished(() => app.close());
  app.get('/ready', async () => 'ready');
  const url = `${await app.listen({ host: '127.0.0.1', port: 0 })}/ready`;
  const ask = askStatus();
  expect([await ask(url), await ask(url)]).toEqual([200, 200]);
});

async function serve(handler, onTestFinished) {
  const server = createServer((_, reply) => handler(reply.writeHead(503)));
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${server.address().port}/ready`;
}

test.for([
  [
    ['Some services are not Running:\n', 'Starting: [größe]\n'],
    'Some services are not Running: Starting: [größe]',
  ],
  [['\u001b[2J<b>'], '\\u001b[2J<b>'],
  [['😀'.repeat(50_000)], `${'😀'.repeat(200)}…`],
  [['\n'], undefined],
])(
  'reads the start of error %# as one printable line',
  async ([chunks, body], { onTestFinished }) => {
    const url = await serve((reply) => {
      for (const chunk of chunks) reply.write(chunk);
      reply.end();
    }, onTestFinished);
    expect(await nodeAskReady()(url)).toEqual({ answer: 503, body });
  },
);

test('quotes an error that comes too late, as that of a metastore without a leader', async ({
  onTestFinished,
}) => {
  const replies = [];
  const url = await serve((reply) => replies.push(reply), onTestFinished);
  const ask = nodeAskReady();
  expect(await ask(url)).toEqual({ answer: HANGS });
  replies[0].end('Metastore not ready');
  expect(await ask(url)).toEqual({ answer: HANGS, body: 'Metastore not ready' });
});

const RESET = 'upstream connect error or disconnect/reset before headers. reset reason:';
const RETRIED = RESET.replace('reset reason', 'retried and the latest reset reason');
const FAILED = `${RESET} remote connection failure, transport failure reason: delayed connect error:`;
const ENVOY = { server: 'envoy' };
const PASSED_ON = { ...ENVOY, 'x-envoy-upstream-service-time': 1 };

test.for([
  [503, ENVOY, `${RESET} connection termination`, PROXY_ERROR],
  // From the pod's sidecar, through that of the observer.
  [503, PASSED_ON, `${RESET} connection termination`, PROXY_ERROR],
  [503, ENVOY, 'no healthy upstream', PROXY_ERROR],
  [504, ENVOY, 'upstream request timeout', PROXY_ERROR],
  [503, { server: 'istio-envoy' }, '', PROXY_ERROR],
  [503, ENVOY, `${FAILED} 113`, PROXY_ERROR],
  [503, PASSED_ON, `${FAILED} 111`, REFUSED],
  [503, PASSED_ON, `${FAILED} Connection refused`, REFUSED],
  [504, { 'l5d-proxy-error': 'service in fail-fast' }, '', PROXY_ERROR],
  [502, { 'l5d-proxy-error': 'Connection refused (os error 111)' }, '', REFUSED],
  [502, { 'l5d-proxy-error': 'connect error' }, '', PROXY_ERROR],
  [502, {}, '', REFUSED],
  [502, ENVOY, '', PROXY_ERROR],
  [504, {}, '', PROXY_ERROR],
  // Since 1.38, Envoy names no system error. Only the headers tell the pod's sidecar from that of the observer.
  [503, PASSED_ON, `${RESET} remote connection failure`, REFUSED],
  [503, PASSED_ON, `${RETRIED} remote connection failure`, REFUSED],
  [503, { server: 'istio-envoy' }, `${RESET} remote connection failure`, REFUSED],
  [503, ENVOY, `${RESET} remote connection failure`, PROXY_ERROR],
  [503, PASSED_ON, `${RESET} local connection failure`, PROXY_ERROR],
  [503, PASSED_ON, `${RESET} connection timeout`, PROXY_ERROR],
  [503, PASSED_ON, 'Metastore not ready: connection failure', 503],
  [503, PASSED_ON, '', 503],
  [503, ENVOY, 'Ingester not ready', 503],
  [503, PASSED_ON, 'Metastore not ready: no healthy upstream, connection refused', 503],
])(
  'tells the error of a sidecar from that of its pod: %i %j %j',
  async ([status, headers, body, expected], { onTestFinished }) => {
    const server = createServer((_, reply) =>
      reply.writeHead(status, { ...headers, 'content-length': body.length }).end(body),
    );
    onTestFinished(() => server.close().closeAllConnections());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const ask = askStatus();
    const url = `http://127.0.0.1:${server.address().port}/ready`;
    expect([await ask(url), await ask(url)]).toEqual([expected, expected]);
  },
);
