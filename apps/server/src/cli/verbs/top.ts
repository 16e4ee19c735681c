import type { ClusterView } from '../../contract/schema/cluster.ts';
import type { InstanceView } from '../../contract/schema/instances.ts';
import { ringText } from './ring-text.ts';
import { lines } from './text.ts';
import { exitCodes, type Verb } from './verb.ts';

const REFRESH_MS = 1000;
/** Moves to the first line and clears the screen. */
const CLEAR = '\u001b[H\u001b[2J';

export const top: Verb = {
  name: 'top',
  args: '',
  summary: 'Show a ring live, until Ctrl-C',
  run: async ({ api, terminal, options }) => {
    const { ring } = options;
    do {
      const cluster = await api.get<ClusterView>('/cluster', { ring });
      if (options.json) {
        terminal.write(lines([JSON.stringify(cluster)]));
        continue;
      }
      const instances = await api.get<readonly InstanceView[]>('/instances', { ring });
      const all = ringText(cluster, instances, options.url).trimEnd().split('\n');
      const { rows } = terminal;
      const shown = rows === undefined ? all : all.slice(0, rows - 1);
      terminal.write(`${rows === undefined ? '' : CLEAR}${shown.join('\n')}\n`);
    } while (await terminal.wait(REFRESH_MS));
    return exitCodes.done;
  },
};
