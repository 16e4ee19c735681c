import { joinKv } from '@ml/kv/node';
import { silentLogger } from '@ml/runtime';
import { fastify } from 'fastify';
import { expect, test } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { membersOf } from '../../src/member/store.ts';
import { openServer } from '../../src/server.ts';

test('an observer beside its product takes other ports, says so, and joins', async ({
  onTestFinished,
}) => {
  await using product = await joinKv({ name: 'pyroscope', host: '127.0.0.1', port: 0, log: false });
  const pages = fastify({ forceCloseConnections: true });
  onTestFinished(() => pages.close());
  const url = await pages.listen({ host: '127.0.0.1', port: 0 });
  const httpPort = Number(new URL(url).port);
  const gossipPort = product.memberlist.self.address.port;
  const { config, knowledge } = readConfig(
    readFlags([
      `-product.config=${url}`,
      '-memberlist.bind-addr=127.0.0.1',
      '-server.http-listen-address=127.0.0.1',
    ]),
    {},
    `pyroscopedb: {}\nserver: { http_listen_port: ${httpPort} }\nmemberlist: { bind_port: ${gossipPort} }`,
  );
  const fixes = [];
  const log = { ...silentLogger, warn: ({ fix }) => fixes.push(fix) };
  // The product's ports stand for the defaults, which a test must not take.
  const server = { ...config.server, httpListenPort: httpPort };
  const memberlist = { ...config.memberlist, bindPort: gossipPort };
  await using observer = await openServer({
    config: { ...config, server, memberlist },
    knowledge,
    log,
  });
  await observer.start({ signal: new AbortController().signal });

  expect(membersOf(observer.member.kv).map(({ name }) => name)).toContain(product.name);
  expect(observer.httpPort).not.toBe(httpPort);
  expect(fixes.join()).toMatch(new RegExp(`-memberlist.bind-port.*--url=${observer.url}`));
});
