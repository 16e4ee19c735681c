import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readScenario, runScenario } from '../../../apps/sim/src/index.ts';
import { runHtml } from '../../../apps/sim/src/report/run-html.ts';
import { summaryText } from '../../../apps/sim/src/report/summary.ts';
import { codeBlocks } from '../../../tools/code-blocks.ts';

describe("the README's scenario", () => {
  const readme = readFileSync(new URL('../../../README.md', import.meta.url), 'utf8');
  const { code } = codeBlocks(readme).find(({ language }) => language === 'yaml');
  const withOneReplica = `${code}\nconfig: { ring: { replication_factor: 1 } }`;
  const headlinesOf = (result) => [
    summaryText(result).split('\n')[0],
    /<h1.*?<\/h1>/.exec(runHtml(result))[0],
  ];

  test('passes without an outage', async () => {
    expect(headlinesOf(await runScenario(readScenario('s', code)))).toEqual([
      'passed: 3 of 3 assertions held',
      '<h1 class="ok">All 3 assertions held</h1>',
    ]);
  });

  test('fails with one replica', async () => {
    const { verdicts } = await runScenario(readScenario('s', withOneReplica));
    expect(verdicts.filter(({ held }) => !held)).toMatchObject([
      { text: 'writes succeed after 30s' },
    ]);
  });

  test('has that outage in its headline even if no assertion asks', async () => {
    const result = await runScenario(
      readScenario('s', withOneReplica.replace(/.*writes succeed.*/, '')),
    );
    expect(result.passed).toBe(true);
    for (const headline of headlinesOf(result))
      expect(headline).toMatch(/held, but up to [\d.]+% of writes failed for [\d.]+s/);
  });
});
