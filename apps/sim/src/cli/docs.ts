import { join } from 'node:path';
import { SimUsageError } from '../errors.ts';
import { scenarioIndex } from '../report/scenario-page.ts';
import { builtInNames } from '../scenario/node-files.ts';
import { type Page, pagesOf } from '../studies/scenario-pages.ts';
import { type Command, INTERRUPTED } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { makeFolder, writeOutput } from './output.ts';

const flagTable: FlagTable = {
  out: { value: 'DIR', help: 'The folder to write to.' },
  'max-nodes': {
    value: 'N',
    help: 'Larger scenarios get a page without a run. Default: no limit.',
  },
  workers: { value: 'N', help: 'Parallel runs. Default 1.' },
};

/** `ml-sim docs`: writes the site's pages about the built-in scenarios. */
export const docsCommand: Command = {
  name: 'docs',
  isHidden: true,
  args: '[scenario…]',
  summary: 'Run the built-in scenarios, and write a page for each',
  details: ['With names it runs only these, and does not write the index.'],
  flags: flagTable,
  run: async (argv, { signal, stdout, stderr }) => {
    const flags = new Flags('docs', argv, flagTable);
    const out = flags.text('out');
    if (out === undefined) throw new SimUsageError('docs takes --out, the folder to write to');
    const maxNodes = flags.number('max-nodes', { least: 0 }) ?? Number.POSITIVE_INFINITY;
    const workers = flags.number('workers', { least: 1, most: 256 }) ?? 1;
    const jobs = namesOf(flags.positionals).map((name) => ({ name, maxNodes }));
    const pages: Page[] = [];
    makeFolder('out', out);
    for await (const page of pagesOf(jobs, { workers, signal })) {
      if (page.outcome === 'interrupted') break;
      for (const [path, text] of page.files) writeOutput('out', join(out, path), text);
      stdout(`${page.outcome.padEnd(7)} ${page.name}\n`);
      pages.push(page);
    }
    if (pages.length < jobs.length) {
      stderr('interrupted: the index was not written\n');
      return INTERRUPTED;
    }
    const rows = pages.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(({ row }) => row);
    if (flags.positionals.length === 0)
      writeOutput('out', join(out, 'README.md'), scenarioIndex(rows));
    return pages.some(({ outcome }) => outcome === 'FAILED') ? 1 : 0;
  },
};

function namesOf(given: readonly string[]): readonly string[] {
  const known = builtInNames();
  const unknown = given.find((name) => !known.includes(name));
  if (unknown === undefined) return given.length > 0 ? given : known;
  throw new SimUsageError(
    `there is no built-in scenario ${JSON.stringify(unknown)}: write one of ${known.join(', ')}`,
  );
}
