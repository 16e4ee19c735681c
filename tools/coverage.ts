// Prints the branch coverage of each package, from the summary that `pnpm coverage` has just written.
import { readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';

import { packagesOf, ROOT } from './packaging/workspace.ts';

interface FileCoverage {
  readonly branches: { readonly total: number; readonly covered: number };
}

const summary: Readonly<Record<string, FileCoverage>> = JSON.parse(
  readFileSync(join(ROOT, 'coverage/coverage-summary.json'), 'utf8'),
);

const rows = packagesOf(ROOT).map(({ folder, manifest }) => {
  const files = Object.entries(summary)
    .filter(([file]) => file.startsWith(folder + sep))
    .map(([file, { branches }]) => ({
      file,
      missed: branches.total - branches.covered,
      ...branches,
    }))
    .sort((a, b) => b.missed - a.missed);
  const branches = files.reduce((sum, { total }) => sum + total, 0);
  const missed = files.reduce((sum, file) => sum + file.missed, 0);
  const percent = Math.round(1000 * (1 - missed / branches)) / 10;
  const worst = files[0] && relative(folder, files[0].file);
  return [manifest.name, { branches, missed, 'covered, %': percent, 'most missed in': worst }];
});
console.table(Object.fromEntries(rows));
console.log(`Each line is in ${join(ROOT, 'coverage/index.html')}`);
