/** One side of a comparison: this checkout, or a release, whose figures are cached. */
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CACHE_DIR, REPOSITORY_DIR } from '../../harness/paths.ts';
import { builtRelease, versionOf } from '../../harness/releases.ts';
import { measure } from './cluster.ts';
import type { Figures } from './figures.ts';
import { SITUATIONS } from './situations.ts';

/** @param commit undefined for this checkout */
export async function openSide(
  commit: string | undefined,
  options: { isCached: boolean; showsLogs: boolean },
) {
  const root = commit === undefined ? REPOSITORY_DIR : await builtRelease(commit);
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'ml-compare-'));
  const program = join(folder, 'worker.mjs');
  copyFileSync(new URL('worker.mjs', import.meta.url), program);
  symlinkSync(join(root, 'apps/sim/node_modules'), join(folder, 'node_modules'), 'junction');
  const cache = options.isCached ? join(CACHE_DIR, 'compare', `${commit}-${methodHash()}`) : folder;
  mkdirSync(cache, { recursive: true });
  const name = commit === undefined ? 'ours' : versionOf(commit);
  return {
    name,
    async run(situation: string, seed: number): Promise<Figures> {
      const file = join(cache, `${situation}-${seed}.json`);
      if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'));
      if (options.showsLogs) console.error(`${situation} on ${name}, seed ${seed}`);
      const figures = await measure(SITUATIONS[situation], { program, seed, ...options });
      writeFileSync(file, JSON.stringify(figures));
      return figures;
    },
    [Symbol.dispose]: () => rmSync(folder, { recursive: true }),
  };
}

/** A release's figures depend on the situations, on how they are measured, and on the simulator. */
function methodHash(): string {
  const simulator = join(REPOSITORY_DIR, 'apps/sim/src/world/program');
  const files = [
    ...['cluster.ts', 'meter.ts', 'situations.ts', 'worker.mjs', 'writes.ts'].map((file) =>
      join(import.meta.dirname, file),
    ),
    ...readdirSync(simulator, { recursive: true })
      .filter((file) => file.endsWith('.ts'))
      .sort()
      .map((file) => join(simulator, file)),
  ];
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 16);
}
