import { parse } from 'yaml';
import { SimUsageError } from '../errors.ts';
import { builtInNames, scenarioFile } from '../scenario/node-files.ts';
import type { Command } from './command.ts';

/** That entry of a built-in scenario. Parsing and validating whole scenarios would take several times as long. */
const DESCRIPTION = /^description:.*?(?=^\S)/ms;

/** `ml-sim list`: lists the built-in scenarios. */
export const listCommand: Command = {
  name: 'list',
  args: '',
  summary: 'List the built-in scenarios',
  flags: {},
  run: async (argv, { stdout }) => {
    if (argv.length > 0)
      throw new SimUsageError(`list takes no arguments, but got ${argv.join(' ')}`);
    const names = builtInNames();
    const width = names.reduce((most, name) => Math.max(most, name.length), 0);
    for (const name of names) {
      const [entry = ''] = DESCRIPTION.exec(scenarioFile(name).yaml) ?? [];
      const { description } = parse(entry);
      stdout(`${name.padEnd(width)}  ${description}\n`);
    }
    return 0;
  },
};
