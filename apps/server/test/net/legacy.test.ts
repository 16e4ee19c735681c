import { recordingLogger } from '@ml/runtime';
import { formatAddress } from '@ml/transport';
import { expect, test } from 'vitest';
import { createNode } from '../../src/legacy/create-node.ts';

const local = { bindAddress: '127.0.0.1', bindPort: 0, clusterLabel: 'shop' };

test('nodes of createNode share a ring, and keep another label out', async () => {
  const log = recordingLogger();
  const misspelt = { ...local, name: 'a', log, jion: [] };
  await using a = await createNode(misspelt);
  const warnings = log.lines.filter(({ fields }) => 'option' in fields);
  expect(warnings.map(({ fields }) => fields)).toEqual([{ option: 'jion' }]);
  const events = a.kv.memberlist?.events();
  const join = [formatAddress(a.gossipAddress)];
  await using b = await createNode({
    ...local,
    name: 'b',
    join,
    config: { ring: { numTokens: 5 } },
  });
  await b.ready();
  expect((await events?.next())?.value.type).toBe('join');
  expect([b.lifecycler?.id, b.lifecycler?.state]).toEqual(['b', 'ACTIVE']);
  await expect.poll(() => a.ring.instance('b')?.tokens.size, { timeout: 20_000 }).toBe(5);
  await using other = await createNode({ ...local, name: 'c', clusterLabel: 'other' });
  await expect(other.kv.memberlist?.join(join)).rejects.toThrow();
});

test('TLS settings reach the transport', async () => {
  const transport = { tlsEnabled: true, tlsCertPath: 'missing.pem', tlsKeyPath: 'missing.pem' };
  await expect(createNode({ ...local, config: { memberlist: { transport } } })).rejects.toThrow(
    'missing.pem',
  );
});
