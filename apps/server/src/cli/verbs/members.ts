import type { MemberView } from '../../contract/schema/instances.ts';
import { relative } from '../../contract/time.ts';
import { json, table } from './text.ts';
import { exitCodes, type Verb } from './verb.ts';

export const members: Verb = {
  name: 'members',
  args: '',
  summary: 'List the members as gossip sees them',
  run: async ({ api, terminal, options }) => {
    const found = await api.get<readonly MemberView[]>('/members');
    const rows = found.map(({ name, state, addr, rttMs, since }) => [
      name,
      state,
      addr,
      rttMs === undefined ? '' : `${rttMs.toFixed(1)} ms`,
      since === undefined ? '' : relative(since, Date.now()),
    ]);
    const header = ['MEMBER', 'STATE', 'ADDRESS', 'ROUND TRIP', 'SINCE'];
    terminal.write(options.json ? json(found) : table([header, ...rows]));
    return exitCodes.done;
  },
};
