import { clusterSection, tcpTransportOptions } from '@ml/cluster/config';
import { defaultsOf } from '@ml/config';
import { createDnsProvider } from '@ml/dns-discovery/node';
import { joinMemberlist } from '@ml/gossip/node';
import { joinKv } from '@ml/kv/node';
import { recordingLogger } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import { createTcpTransport } from '@ml/transport/node';
import { expect, test } from 'vitest';
import { joinCluster } from '../../src/index.ts';

test('valid options cause no warning in the layers that they are passed on to', async () => {
  const log = recordingLogger();
  const shared = {
    host: '127.0.0.1',
    port: 0,
    name: 'a',
    label: 'shop',
    join: [],
    gossip: {},
    log,
  };
  const { signal } = new AbortController();
  await using _cluster = await joinCluster({
    ...shared,
    detector: 'fast',
    meta: {},
    kv: { maxKeys: 9 },
    signal,
  });
  await using _kv = await joinKv(shared);
  await using _memberlist = await joinMemberlist(shared);
  await using _transport = await createTcpTransport({
    ...tcpTransportOptions(defaultsOf(clusterSection)),
    bindAddresses: ['127.0.0.1'],
    bindPort: 0,
    runtime: nodeRuntime({ log }),
  });
  createDnsProvider({ log, timeoutMs: 100 });
  expect(log.lines.filter(({ fields }) => 'option' in fields)).toEqual([]);
});
