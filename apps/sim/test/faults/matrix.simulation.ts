import { expect, test } from 'vitest';
import { cellsOf, complaint, judge, WORLDS } from './matrix.ts';
import { EXAMPLES } from './matrix-cells.ts';

test.each(Object.keys(EXAMPLES))(
  'in every world, each cell of %s has an effect, is refused or warns',
  async (verb) => {
    const verdictOf = judge();
    const complaints: string[] = [];
    for (const cell of cellsOf(verb)) {
      const verdicts: string[] = [];
      for (const world of Object.keys(WORLDS)) {
        verdicts.push(await verdictOf(world, cell));
        complaints.push(...complaint(world, cell, verdicts.at(-1)));
      }
      // A misspelt example would be refused everywhere, and prove nothing.
      if (cell.isCore && !verdicts.includes('effect'))
        complaints.push(`${cell.name} has an effect in no world`);
    }
    expect(complaints).toEqual([]);
  },
);
