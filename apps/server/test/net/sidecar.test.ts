import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join as joinPath } from 'node:path';
import { resolveConfig } from '@ml/config/internal';
import { jsonLww } from '@ml/kv';
import { joinKv } from '@ml/kv/node';
import { silentLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { serverSection } from '../../src/config/server-config.ts';
import { nodeHealthProbe } from '../../src/member/node-health-probe.ts';
import { openServer } from '../../src/server.ts';

test('a probe passes or says why not', async () => {
  const service = createServer(
    ({ url }, answer) => url !== '/hang' && answer.writeHead(Number(url.slice(1))).end(),
  );
  await once(service.listen(0, '127.0.0.1'), 'listening');
  const { port } = service.address();
  const probe = (scheme: string, path = '', timeoutMs = 5000) =>
    nodeHealthProbe({ url: `${scheme}://127.0.0.1:${port}${path}`, timeoutMs })();
  const results = await Promise.all([
    probe('tcp'),
    probe('http', '/204'),
    probe('http', '/302'),
    probe('http', '/404'),
    probe('http', '/hang', 50),
  ]);
  service.closeAllConnections();
  await once(service.close(), 'close');
  expect(results).toEqual([undefined, undefined, undefined, 'status 404', 'no answer in 0.05 s']);
  expect([await probe('tcp'), await probe('http')]).toEqual(['ECONNREFUSED', 'ECONNREFUSED']);
});

test('a program reads the values with jsonLww, and a watcher sees what it changes', async () => {
  const config = resolveConfig(serverSection, {
    server: { httpListenAddress: '127.0.0.1', httpListenPort: 0 },
    memberlist: { bindAddresses: ['127.0.0.1'], bindPort: 0 },
    values: { filePath: joinPath(mkdtempSync(joinPath(tmpdir(), 'ml-')), 'values') },
  });
  await using server = await openServer({ config, log: silentLogger });
  await server.start({ signal: new AbortController().signal });
  await fetch(`${server.url}/api/v1/kv/flags/a`, { method: 'PUT', body: '[1]' });
  const codec = jsonLww('ml-values');
  const join = server.member.kv.identity.addr;
  await using program = await joinKv({
    host: '127.0.0.1',
    port: 0,
    join,
    log: false,
  });
  expect((await program.client(codec).get('ml/values')).get('flags/a')).toEqual([1]);

  const { body } = await fetch(`${server.url}/api/v1/kv-events?prefix=flags/`);
  await program
    .client(codec)
    .cas('ml/values', (map) =>
      map.delete('flags/a').set('other', 1, Date.now()).set('flags/b', 2, Date.now()),
    );
  let text = '';
  for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (text.endsWith('2}\n\n')) break;
  }
  expect(text.trim().split('\n\n')).toEqual([
    'event: put\ndata: {"key":"flags/a","value":[1]}',
    'event: synced\ndata: {}',
    'event: delete\ndata: {"key":"flags/a"}',
    'event: put\ndata: {"key":"flags/b","value":2}',
  ]);
});
