import { copyFileSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readScenario } from '@ml/sim';
import { beforeAll, describe, expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease, RELEASES } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { type RingPage, TsNode } from '../harness/ts-node.ts';
import { mainOf, runProgram } from './programs.ts';

function filesIn(folder: string, ending: string) {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith(ending),
  );
  expect(files).not.toEqual([]);
  return files.map((file) => join(folder, file));
}

/** An expression for an internal function of a release's simulator, wherever that release keeps it. */
function simulatorFunction(release: string, name: string) {
  const file = filesIn(join(release, 'apps/sim/dist'), '.js').find((path) =>
    readFileSync(path, 'utf8').includes(`export function ${name}(`),
  );
  return `require(${JSON.stringify(file)}).${name}`;
}

describe.each(RELEASES)('files written by %s', (commit) => {
  let release: string;
  beforeAll(async () => {
    release = await builtRelease(commit);
  });

  test('a tokens file restores the same tokens', async () => {
    const flags = {
      'ring.tokens-file-path': join(scratchFolder(), 'tokens'),
      'ring.lifecycler': 'classic',
      'ring.min-ready-duration': '0s',
    };
    const tokensOn = async (checkout: string) => {
      await using node = await TsNode.start({
        name: 'one',
        flags,
        program: [mainOf(checkout, 'ml-server')],
      });
      const { shards } = await node.http.get<RingPage>('/ring?tokens=true');
      await node.stop();
      return shards?.[0]?.tokens;
    };
    const tokens = await tokensOn(release);
    expect(tokens).toHaveLength(128);
    expect(await tokensOn(REPOSITORY_DIR)).toEqual(tokens);
  });

  test('a configuration file with every key keeps its values', () => {
    const file = join(scratchFolder(), 'config.yaml');
    const old = runProgram(release, [
      'ml-server',
      '-print.config',
      '-memberlist.cluster-label=shop',
    ]);
    expect(old.output).toContain('cluster_label: shop');
    writeFileSync(file, old.output);
    const now = runProgram(REPOSITORY_DIR, ['ml-server', '-print.config', `-config.file=${file}`]);
    // Two options that are gone, and the defaults that are no consent to an open member.
    const dropped =
      /^ +(join_wait: |sender_percent: 1$|tls_require_client_cert: false|tls_allowed_names: \[\]|file: "")/;
    const kept = old.output.split('\n').filter((line) => !dropped.test(line));
    expect(now.output.split('\n')).toEqual(expect.arrayContaining(kept));
    if (old.output.includes('tls_require_client_cert'))
      expect(now.output).toContain('tls_require_client_cert: auto');
  });

  test('its scenarios open', () => {
    for (const file of filesIn(join(release, 'apps/sim/scenarios'), '.yaml')) {
      expect(() => readScenario(file, readFileSync(file, 'utf8')), file).not.toThrow();
    }
  });

  test('a replay plan still reproduces its failure', async () => {
    // `ml-sim swarm --out` writes plans with these two functions, but shrinks them first, which takes long.
    const drawPlan = simulatorFunction(release, 'drawPlan');
    const formatReplay = simulatorFunction(release, 'formatReplay');
    const plan = join(scratchFolder(), 'plan.json');
    const script = `${formatReplay}({ canary: 'forgottenCut', plan: ${drawPlan}(6) })`;
    writeFileSync(plan, await runCommand([process.execPath, '--print', script], release));
    expect(runProgram(REPOSITORY_DIR, ['ml-sim', 'replay', plan])).toEqual({
      status: 1,
      output: expect.stringMatching(/trace [0-9a-f]{8}/),
    });
  });

  test('Lifeguard results give the same figures', () => {
    // A release that has published no sweep has a sample among its tests.
    const [stored = ''] = ['docs', 'bench/results', 'apps/sim/test/stored'].flatMap((folder) =>
      globSync(join(release, folder, 'lifeguard.jsonl')),
    );
    const file = join(scratchFolder(), 'results.jsonl');
    copyFileSync(stored, file);
    const figuresOn = (checkout: string) => {
      const { output } = runProgram(checkout, [
        'ml-sim',
        'lifeguard',
        '--report-only',
        `--results=${file}`,
      ]);
      return output.match(/(?<=\| )\d[\d.]*/g) ?? [];
    };
    const figures = figuresOn(release);
    expect(figures).not.toEqual([]);
    expect(figuresOn(REPOSITORY_DIR)).toEqual(expect.arrayContaining(figures));
  });
});
