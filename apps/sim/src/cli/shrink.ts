import { formatReplay } from '../swarm/replay.ts';
import { runPlan } from '../swarm/run.ts';
import { shrinkPlan } from '../swarm/shrink.ts';
import type { Command } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { writeOutput } from './output.ts';
import { replayFlags, replayOf } from './replay-arguments.ts';
import { failureText } from './swarm.ts';

const flagTable: FlagTable = {
  ...replayFlags,
  out: { value: 'FILE', help: 'Where to write the smaller plan.' },
};

/** `ml-sim shrink`: makes a plan that fails smaller. */
export const shrinkCommand: Command = {
  name: 'shrink',
  args: '[file]',
  summary: 'Shrink a failing run of the swarm',
  flags: flagTable,
  run: async (argv, { stdout, signal }) => {
    const flags = new Flags('shrink', argv, flagTable);
    const { canary, plan } = replayOf('shrink', flags);
    const out = flags.text('out');
    const { failure } = await runPlan(plan, { canary });
    if (failure === undefined) {
      stdout('the plan does not fail: there is nothing to shrink\n');
      return 1;
    }
    const shrunk = await shrinkPlan(plan, failure, { canary, signal });
    const text = formatReplay({ canary, plan: shrunk.plan });
    stdout(`${failureText(shrunk.failure)}\nfound in ${shrunk.runs} runs\n`);
    if (out === undefined) {
      stdout(text);
    } else {
      writeOutput('out', out, text);
      stdout(`ml-sim replay ${out}\n`);
    }
    return 0;
  },
};
