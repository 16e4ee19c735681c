import { resolveConfig } from '@ml/config/internal';
import type { JoinFailure } from '@ml/gossip';
import { recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { serverSection } from '../../src/config/server-config.ts';
import { explainIsolation } from '../../src/doctor/explain-isolation.ts';
import { problems, staleDns } from '../../src/doctor/problems.ts';

const config = resolveConfig(serverSection, { memberlist: { joinMembers: ['10.0.0.2:7946'] } });
const { signal } = new AbortController();

/** What a node logs that finds nobody at the address to join. @param startsAfterMs when the other node starts. */
async function logged(
  startsAfterMs: number,
  problem = problems.refused('10.0.0.2:7946'),
  type = 'unknown',
): Promise<readonly string[]> {
  const runtime = new VirtualRuntime({ seed: 1 });
  const log = recordingLogger();
  const joining = {
    schedule: { state: { type } },
    get isolation(): readonly JoinFailure[] | undefined {
      return runtime.clock.now() < startsAfterMs ? [] : undefined;
    },
  };
  const examine = async () => ({ problem, checks: [] });
  await runtime.settle(explainIsolation(joining, { examine }, { config, log, runtime, signal }));
  return log.lines.map(({ fields }) => JSON.stringify(fields));
}

test('a node that starts a moment before the others does not complain of them', async () => {
  expect(await logged(3000)).toEqual([]);
});

test('a node that stays alone says why', async () => {
  expect(await logged(60_000)).toEqual([expect.stringContaining('nobody listens at 10.0.0.2')]);
});

test.each([problems.refused('127.0.0.1:7947'), staleDns('localhost:7947', ['127.0.0.1:7947'])])(
  'the first node on a machine does not complain that $cause',
  async (problem) => {
    expect(await logged(60_000, problem, 'alone')).toEqual([]);
  },
);
