import { env } from 'node:process';
import { describe, expect, test } from 'vitest';
import { BUGS, searchOf } from './typical-bugs.ts';

/** CI tries one. */
const SEEDS = Number(env['PROGRAM_SEEDS'] ?? 1);

describe.each(Object.entries(BUGS))('%s', (_, bug) => {
  test('is found, with evidence that points to it', async () => {
    const { code, out } = await searchOf(bug, 'broken', '--seeds=5', '--no-repeat');
    expect(code).toBe(1);
    for (const evidence of bug.evidence) expect(out).toMatch(evidence);
    expect(out.match(/Possible cause/g)).toHaveLength(1);
  });

  test('is gone after its repair', { timeout: SEEDS * 3_000_000 }, async () => {
    const { code, out } = await searchOf(bug, 'repaired', `--seeds=${SEEDS}`, '--no-repeat');
    expect(out).not.toContain('FAIL');
    expect(code).toBe(0);
  });
});
