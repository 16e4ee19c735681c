import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { nodeHealthProbe } from '../../src/member/node-health-probe.ts';

/** Serves `/STATUS?to=LOCATION`, `/hops/N`, which redirects N times, and `/hang`. */
async function service(): Promise<string> {
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://service');
    const [, first, left] = pathname.split('/');
    if (first === 'hang') return;
    const to = first === 'hops' ? String(left - 1) : searchParams.get('to');
    const status = first === 'hops' ? (left > 0 ? 302 : 200) : Number(first);
    response.writeHead(status, to === null ? {} : { location: to }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return `127.0.0.1:${server.address().port}`;
}

test.each([
  ['/200', undefined],
  ['/503', 'status 503'],
  ...[301, 302, 303, 307, 308].map((status) => [`/${status}?to=/503`, 'status 503']),
  ['/301?to=/204', undefined],
  ['/302?to=http://OTHER_PORT/500', 'status 500'],
  ['/302?to=http://localhost:PORT/500', undefined],
  ['/302', undefined],
  ['/304?to=/500', undefined],
  ['/302?to=http://[', 'status 302 with an invalid location'],
  ['/302?to=ftp://127.0.0.1/', 'ERR_INVALID_PROTOCOL'],
  ['/hops/9', undefined],
  ['/hops/10', '10 redirects in a row'],
])('a check of %s finds %s', async (path, fault) => {
  const [own, other] = [await service(), await service()];
  const url = `http://${own}${path.replace('OTHER_PORT', other).replace('PORT', own.split(':')[1])}`;
  expect(await nodeHealthProbe({ url, timeoutMs: 20_000 })()).toBe(fault);
});

test('the time limit also holds behind a redirect', async () => {
  const url = `http://${await service()}/302?to=/hang`;
  expect(await nodeHealthProbe({ url, timeoutMs: 200 })()).toBe('no answer in 0.2 s');
});
