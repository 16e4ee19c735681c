import { withMeasuredVersion } from '../node-measured-version.ts';
import {
  agrees,
  crashFindings,
  type Finding,
  lossFindings,
  scalingFindings,
  spreadFindings,
  suspicionFindings,
  synchronousFindings,
  THEORY_SCALE,
} from '../studies/theory/claims.ts';
import type { Command } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { writeOutput } from './output.ts';

const flagTable: FlagTable = {
  out: { value: 'FILE', help: 'Where to write the page. Default: to standard output.' },
};

/** `ml-sim theory`: compares the formulas of the papers with measurements. */
export const theoryCommand: Command = {
  name: 'theory',
  isHidden: true,
  args: '',
  summary: 'Compare failure detection and gossip with formulas',
  flags: flagTable,
  run: async (argv, { stdout }) => {
    const out = new Flags('theory', argv, flagTable).text('out');
    const sections = [
      await sectionOf('Failure detection', crashFindings(THEORY_SCALE)),
      await sectionOf('Synchronized rounds', synchronousFindings(THEORY_SCALE)),
      await sectionOf('Suspicion', suspicionFindings(THEORY_SCALE)),
      await sectionOf('Dissemination', spreadFindings(THEORY_SCALE)),
      await sectionOf('Loss', lossFindings(THEORY_SCALE)),
      await sectionOf('Scaling', scalingFindings()),
    ];
    const text = `${INTRODUCTION}\n${sections.map(({ text: part }) => part).join('\n')}`;
    if (out === undefined) stdout(text);
    else writeOutput('out', out, withMeasuredVersion(text));
    return sections.every(({ good }) => good) ? 0 : 1;
  },
};

const INTRODUCTION = `# Theory and measurements

Written by \`ml-sim theory --out bench/results/theory.md\`. Members run the real gossip code in virtual time. Each run has its own seed,
from 1 up. The formulas are in \`apps/sim/src/studies/theory/formulas.ts\`, the experiments in \`runs.ts\` beside it.

A member probes the others in turn, in random order, and the rounds of different members have random phases. So the first
probe of a crashed member comes after T·(n−1)/n on average. The e/(e−1) periods of the SWIM paper hold for members that pick
their targets at random, all at the same moment: see the second section. The first suspicion follows one probe interval after
that probe, and the death after the shortest suspicion, if enough members can confirm it.
`;

async function sectionOf(
  title: string,
  pending: Promise<readonly Finding[]>,
): Promise<{ readonly text: string; readonly good: boolean }> {
  const findings = await pending;
  const rows = findings.map(rowOf).join('\n');
  const head =
    '| what | theory | measured | deviation | allowed | number of runs |\n|---|---:|---:|---:|---:|---:|';
  return { text: `## ${title}\n\n${head}\n${rows}\n`, good: findings.every(agrees) };
}

function rowOf(finding: Finding): string {
  const { what, theory, measured, tolerance, runs, unit } = finding;
  const deviation = ((measured - theory) / theory) * 100;
  const cells = [
    what,
    shown(theory, unit),
    shown(measured, unit),
    `${deviation >= 0 ? '+' : ''}${deviation.toFixed(1)} %${agrees(finding) ? '' : ' **too far**'}`,
    `${Number((tolerance * 100).toFixed(1))} %`,
    String(runs),
  ];
  return `| ${cells.join(' | ')} |`;
}

function shown(value: number, unit: Finding['unit']): string {
  if (unit === 'ms')
    return value < 10_000 ? `${value.toFixed(0)} ms` : `${(value / 1000).toFixed(2)} s`;
  if (unit === 'share') return `${(value * 100).toFixed(2)} %`;
  return `${value.toFixed(2)} ${unit}`;
}
