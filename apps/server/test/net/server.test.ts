import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { joinCluster } from '@ml/cluster';
import type { PartialConfig } from '@ml/config';
import { resolveConfig } from '@ml/config/internal';
import { portOf } from '@ml/kv/internal';
import { silentLogger } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import { type ServerConfig, serverSection } from '../../src/config/server-config.ts';
import { openServer, type Server } from '../../src/server.ts';

const signal = new AbortController().signal;

async function open(given: PartialConfig<ServerConfig> = {}, morePorts = 0): Promise<Server> {
  const config = resolveConfig(serverSection, {
    ...given,
    server: { httpListenAddress: '127.0.0.1', httpListenPort: 0, ...given.server },
    memberlist: {
      nodeName: 'a',
      randomizeNodeName: false,
      bindAddresses: ['127.0.0.1'],
      bindPort: 0,
      ...given.memberlist,
    },
    ring: { instanceId: 'a', ...given.ring },
  });
  return await openServer({ config, log: silentLogger, morePorts });
}

describe('a server', () => {
  test('answers before it is started, and is in its ring afterwards', async () => {
    await using server = await open();
    const before = await fetch(`${server.url}/ready`);
    expect([before.status, await before.text()]).toEqual([
      503,
      'not ready, stage start: the node has not been started\n',
    ]);
    await server.start({ signal });
    const shown = await fetch(`${server.url}/ring`, { headers: { accept: 'application/json' } });
    expect(await shown.json()).toMatchObject({
      shards: [{ id: 'a', address: `127.0.0.1:${server.httpPort}` }],
    });
  });

  test('shows its metrics and those of the process, each name once', async () => {
    await using server = await open();
    await server.start({ signal });
    const text = await (await fetch(`${server.url}/metrics`)).text();
    const types = [...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name);
    expect(new Set(types).size).toBe(types.length);
    expect(types).toEqual(
      expect.arrayContaining([
        'memberlist_client_cluster_members_count',
        'memberlist_tcp_transport_packets_sent_total',
        'pyroscope_ring_members',
        'pyroscope_dns_lookups_total',
        'process_cpu_seconds_total',
      ]),
    );
    expect(text).toContain('memberlist_client_cluster_members_count 1');
  });

  test('names a port that is in use, or takes the next one if allowed', async () => {
    await using first = await open();
    const server = { httpListenPort: first.httpPort };
    await expect(open({ server })).rejects.toThrow(`127.0.0.1:${first.httpPort}`);
    await using second = await open({ server }, 20);
    expect(second.httpPort).toBeGreaterThan(first.httpPort);
  });

  test('is joined by a program, which leaves again', async () => {
    await using server = await open();
    await server.start({ signal });
    const { host, port } = server.member.gossipAddress;
    const cluster = await joinCluster({
      name: 'b',
      join: [`${host}:${port}`],
      host: '127.0.0.1',
      port: 0,
      detector: 'grafana',
    });
    await cluster.ready();
    const names = () =>
      portOf(server.member.kv)
        .status()
        .members.map(({ name }) => name);
    expect(names()).toEqual(['a', cluster.self.id]);
    await cluster.leave();
    await cluster.close();
    expect(names()).toEqual(['a']);
  });

  test('takes changes only at its admin address, with the token, which no page shows', async () => {
    const dir = await mkdtemp(join(tmpdir(), 'ml-token-'));
    const adminTokenFile = join(dir, 'token');
    const admin = { adminListenAddress: '127.0.0.1:0', adminTokenFile };
    try {
      await expect(open({ server: admin })).rejects.toThrow('-server.admin-token-file');
      await writeFile(adminTokenFile, 's3cret\n');
      await using server = await open({ server: admin });
      const post = async (url = '', authorization = ''): Promise<number> => {
        const target = `${url}/memberlist?deleteMessages=true`;
        const init = { method: 'POST', headers: { authorization }, redirect: 'manual' } as const;
        return (await fetch(target, init)).status;
      };
      expect(await post(server.url, 'Bearer s3cret')).toBe(403);
      expect(await post(server.adminUrl)).toBe(401);
      expect(await post(server.adminUrl, 'Bearer s3cret')).toBe(302);
      await writeFile(adminTokenFile, 'newer');
      expect(await post(server.adminUrl, 'Bearer s3cret')).toBe(401);
      expect(await (await fetch(`${server.url}/config`)).text()).not.toMatch(/s3cret|newer/);
    } finally {
      await rm(dir, { recursive: true });
    }
  });
});
