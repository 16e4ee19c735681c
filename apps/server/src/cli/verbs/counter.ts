import { keyPath } from '../../contract/key-path.ts';
import type { CounterTotal } from '../../contract/schema/values.ts';
import { json, lines, table } from './text.ts';
import { exitCodes, usageError, type Verb } from './verb.ts';

export const counterList: Verb = {
  name: 'counter list',
  args: '[prefix]',
  summary: 'List the counters with their totals',
  run: async ({ api, terminal, args: [prefix], options }) => {
    const all = await api.get<readonly CounterTotal[]>('/counters', { prefix });
    const rows = all.map(({ key, total }) => [key, String(total)]);
    terminal.write(options.json ? json(all) : table([['KEY', 'TOTAL'], ...rows]));
    return exitCodes.done;
  },
};

export const counterGet: Verb = {
  name: 'counter get',
  args: '<key>',
  summary: 'Print the total of a counter',
  run: async ({ api, terminal, args, options }) => {
    const counter = await api.get<CounterTotal>(pathOf(args));
    terminal.write(json(options.json ? counter : counter.total));
    return exitCodes.done;
  },
};

export const counterAdd: Verb = {
  name: 'counter add',
  args: '<key> [amount]',
  summary: 'Add to a counter, and print its total',
  details: [
    'The default is 1. Put -- before a negative amount:',
    'ml-server counter add stock -- -5',
  ],
  run: async ({ api, terminal, args, options }) => {
    const [, amount = '1'] = args;
    if (!(/^[+-]?\d+$/.test(amount) && Number.isSafeInteger(Number(amount))))
      throw usageError(counterAdd, `the amount ${JSON.stringify(amount)} is no integer`);
    const counter = await api.post<CounterTotal>(pathOf(args), Number(amount));
    terminal.write(json(options.json ? counter : counter.total));
    return exitCodes.done;
  },
};

export const counterDelete: Verb = {
  name: 'counter delete',
  args: '<key>',
  summary: 'Delete a counter for all members',
  run: async ({ api, terminal, args, options }) => {
    const last = await api.delete<CounterTotal>(pathOf(args));
    const text = `Deleted here, spreading: ${last.key}, which was ${last.total}`;
    terminal.write(options.json ? json(last) : lines([text]));
    return exitCodes.done;
  },
};

function pathOf([key = '']: readonly string[]): string {
  return keyPath('/counters', key);
}
