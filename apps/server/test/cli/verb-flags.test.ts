import { ConfigError } from '@ml/config';
import { expect, test } from 'vitest';
import { ApiClient } from '../../src/cli/verbs/api-client.ts';
import { readVerb } from '../../src/cli/verbs/index.ts';

/** Runs a command line against a node that answers with an empty list. */
async function run(line: string) {
  const command = readVerb(line.split(' '));
  if (command?.type !== 'verb') throw new TypeError(`${line} is no verb`);
  const parsed = command.verb;
  const warnings: string[] = [];
  const api = new ApiClient({ url: 'http://node', fetch: async () => Response.json([]) });
  const terminal = {
    write: () => {},
    warn: (text: string) => void warnings.push(text),
    rows: undefined,
    now: () => 0,
    wait: async () => false,
  };
  return { code: await parsed.verb.run({ ...parsed, api, terminal }), warnings };
}

test.each(['members', 'kv get a'])('%s warns that it ignores --ring', async (line) => {
  expect(await run(`${line} --json`)).toEqual({ code: 0, warnings: [] });
  expect(await run(`${line} --json --ring=nope`)).toEqual({
    code: 0,
    warnings: [expect.stringContaining('--ring is ignored')],
  });
});

test.each(['--hash=x', '--shard-size=x', '--shard-size=-1'])(
  '%s is a usage error',
  async (flag) => {
    await expect(run(`ring owner key ${flag}`)).rejects.toThrow(ConfigError);
  },
);
