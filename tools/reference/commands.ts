import { readCommand } from '../../apps/server/src/cli/command.ts';
import { COMMANDS } from '../../apps/sim/src/cli/commands.ts';
import { commandHelp } from '../../apps/sim/src/cli/help.ts';
import { code } from './markdown.ts';

/** The end of the help of each command that asks a running node. */
const COMMON = /^( +--json .*--url=.*)/ms;

/** The help of every command of both programs. */
export function commandsPage(): string {
  const [usage = ''] = serverHelp([]).split('\nFlags:');
  // Commands that share their help share a section.
  const namesByHelp = new Map<string, readonly string[]>();
  for (const [name] of usage.matchAll(/ml-server(?: [a-z][a-z-]*)+(?=,| [ <[]|$)/gm)) {
    const help = serverHelp(name.split(' ').slice(1));
    namesByHelp.set(help, [...(namesByHelp.get(help) ?? []), name]);
  }
  const [, common = ''] = COMMON.exec(serverHelp(['members'])) ?? [];
  const ofSim = (areHidden: boolean): string =>
    COMMANDS.filter(({ isHidden = false }) => isHidden === areHidden)
      .map((command) => section([`ml-sim ${command.name}`], commandHelp(command)))
      .join('\n');
  return `# Commands

## \`ml-server\`

Without a command, it runs a node with [these flags](configuration.md).

${block(usage)}
The commands that ask a running node share these options and exit codes:

${block(common)}
${[...namesByHelp].map(([help, names]) => section(names, help.replace(COMMON, ''))).join('\n')}
## \`ml-sim\`

${ofSim(false)}
## For contributors

These commands write this project's own pages, and \`ml-sim --help\` omits them.

${ofSim(true)}`;
}

function serverHelp(words: readonly string[]): string {
  const command = readCommand([...words, '--help'], {});
  if (command.type !== 'help') throw new TypeError(`ml-server ${words.join(' ')} has no help`);
  return command.text;
}

function section(names: readonly string[], help: string): string {
  return `### ${names.map(code).join(', ')}\n\n${block(help)}`;
}

function block(text: string): string {
  return `\`\`\`text\n${text.trimEnd()}\n\`\`\`\n`;
}
