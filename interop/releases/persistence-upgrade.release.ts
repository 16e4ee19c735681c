import { join } from 'node:path';
import { describe, expect, test } from 'vitest';

import { OPERATED, readyReplica, storedKeys } from '../databases/persistence/operated.ts';
import { Postgres } from '../harness/postgres.ts';
import { programOnRelease, releasesSince } from '../harness/releases.ts';
import { scratchFolder } from '../harness/scratch.ts';

const SECRET = 'the secret of the stored test files 0123456789';

describe.each(releasesSince('e94de747'))('release %s', (release) => {
  test.each(['SQLite', 'PostgreSQL'])(
    'with %s, a rolling upgrade and rollback loses nothing, and each opens what the other stored',
    async (kind) => {
      await using postgres = await Postgres.create();
      const server = { host: postgres.pool().options.host, user: 'postgres', database: 'postgres' };
      const store = kind === 'SQLite' ? join(scratchFolder(), 'cluster.db') : server;
      const options = { secret: SECRET, persist: { store } };
      const released = { program: await programOnRelease(release, OPERATED) };
      let replica = await readyReplica(options, [], released);
      const keys: string[] = [];
      for (const [step, launch] of [{}, released, {}].entries()) {
        for (const key of [`${step} before`, `${step} ended`]) await replica.call('set', key);
        const next = await readyReplica(options, [replica], launch);
        await next.call('delete', `${step} ended`);
        await replica.call('set', `${step} beside`);
        await replica.stop();
        await next.process.kill();
        keys.push(`${step} before`, `${step} beside`);
        for (const reader of [released, {}])
          expect(await storedKeys(options, 'sessions', reader)).toEqual(keys);
        replica = await readyReplica(options, [], launch);
      }
    },
  );
});
