import { formatReplay } from '../swarm/replay.ts';
import { runPlan } from '../swarm/run.ts';
import { shrinkPlan } from '../swarm/shrink.ts';
import type { Command } from './command.ts';
import { writeOutput } from './output.ts';
import { replayArguments, replayFlags } from './replay-arguments.ts';
import { failureText } from './swarm.ts';

/** `ml-sim shrink`: makes a plan that fails smaller. */
export const shrinkCommand: Command = {
  name: 'shrink',
  args: '[file]',
  summary: 'Shrink a failing run of the swarm',
  flags: replayFlags,
  run: async (argv, { stdout, signal }) => {
    const { replay, out } = replayArguments('shrink', argv);
    const { canary, plan } = replay;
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
