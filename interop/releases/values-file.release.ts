import { join } from 'node:path';
import { joinCluster } from '@ml/cluster';
import { expect, test } from 'vitest';

import { builtRelease } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

test('a values file of 0.5.0 survives an upgrade and a rollback', async () => {
  const [folder, release] = [scratchFolder(), await builtRelease('2cd70f14')];
  const onRelease = (code: string) => {
    const program = `import { joinKv } from ${JSON.stringify(join(release, 'packages/kv/dist/node.js'))};
      const kv = await joinKv({ host: '127.0.0.1', port: 0, log: false, valuesFile: 'values' });
      const values = kv.values(); ${code}; await kv.close();`;
    return runCommand([process.execPath, '--input-type=module', '-e', program], folder);
  };
  await onRelease(
    `await values.set('old', 1); await values.set('gone', 1); await values.delete('gone')`,
  );
  {
    await using cluster = await joinCluster({ isolated: true, valuesFile: join(folder, 'values') });
    for (const key of ['old', 'gone', 'new']) await cluster.kv.values().setDefault(key, 2);
  }
  expect(JSON.parse(await onRelease('console.log(JSON.stringify(await values.list()))'))).toEqual([
    { key: 'new', value: 2 },
    { key: 'old', value: 1 },
  ]);
});
