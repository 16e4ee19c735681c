import { connect } from 'node:net';
import { type OwnerRouterOptions, ownerRouter } from '../../src/adapters/http/node-router.ts';
import { WebFleet } from './web-fleet.ts';

/** Two members behind routers. All requests belong to `owner`; clients talk to `entry`. Tests replace `serve` and `key`. */
export async function proxyPair() {
  const pair = {
    key: (() => 'key') as OwnerRouterOptions['key'],
    serve: (_request, response, id) => response.end(id),
  };
  const fleet = await WebFleet.start(2, ({ cluster, server }) => {
    const router = ownerRouter(cluster, { key: (request) => pair.key(request) });
    server.on('request', (request, response) =>
      router.middleware(request, response, (error) =>
        error ? response.writeHead(500).end() : pair.serve(request, response, cluster.self.id),
      ),
    );
    server.on(
      'upgrade',
      router.upgrade((request, socket) => pair.serve(request, socket, cluster.self.id)),
    );
  });
  const owner = fleet.members.find(({ cluster }) => cluster.isMine('key'));
  const entry = fleet.members.find((member) => member !== owner);
  const open = () => connect(Number(new URL(entry.url).port), '127.0.0.1').on('error', () => {});
  /** Sends a request as written. Resolves with the bytes that came back, once `until` matches or the connection closes. */
  const exchange = (lines: string[], body = '', until?: RegExp) =>
    new Promise<string>((resolve) => {
      let text = '';
      const socket = open().on('close', () => resolve(text));
      socket.on('data', (chunk) => {
        text += chunk.toString('latin1');
        if (until?.test(text)) socket.destroy();
      });
      const [first, ...fields] = lines;
      socket.write(
        [first, 'Host: shop', 'Connection: close', ...fields, '', body].join('\r\n'),
        'latin1',
      );
    });
  return Object.assign(pair, {
    owner,
    entry,
    open,
    exchange,
    [Symbol.asyncDispose]: () => fleet[Symbol.asyncDispose](),
  });
}
