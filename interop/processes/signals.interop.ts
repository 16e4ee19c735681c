import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

import { TsNode } from '../harness/ts-node.ts';

test('SIGHUP never ends a node: it reads the log level again, and names what needs a restart', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'ml-hangup-'));
  try {
    const file = join(dir, 'config.yaml');
    await writeFile(file, 'server:\n  log_level: info\n');
    const flags = { 'config.file': file };
    await using node = await TsNode.start({ name: 'a', flags });

    await writeFile(file, 'server:\n  log_level: debug\nmemberlist:\n  gossip_nodes: 7\n');
    node.process.signal('SIGHUP');
    await node.process.line(/changed options need a restart.*flags=-memberlist.gossip-nodes/);
    await node.process.line(/configuration read again" level=debug/);
    expect(await node.http.text('/config')).toContain('log_level: debug');

    await writeFile(file, 'server:\n  log_level: loud\n');
    node.process.signal('SIGHUP');
    await node.process.line(/nothing has changed.*loud/);
    expect(await node.http.text('/ready')).toBe('ready\n');

    await node.stop();
  } finally {
    await rm(dir, { recursive: true });
  }
});
