import { runPlan } from '../swarm/run.ts';
import type { Command } from './command.ts';
import { Flags } from './flags.ts';
import { replayFlags, replayOf } from './replay-arguments.ts';
import { failureText } from './swarm.ts';

/** `ml-sim replay`: repeats one run of the swarm. */
export const replayCommand: Command = {
  name: 'replay',
  args: '[file]',
  summary: 'Replay one run of the swarm',
  flags: replayFlags,
  run: async (argv, { stdout }) => {
    const replay = replayOf('replay', new Flags('replay', argv, replayFlags));
    stdout(`options ${JSON.stringify(replay.plan)}\n`);
    const outcome = await runPlan(replay.plan, { canary: replay.canary });
    const { failure, recoveredMs, virtualMs, events, traceSha256 } = outcome;
    stdout(
      failure === undefined
        ? `every check held ${(recoveredMs / 1000).toFixed(1)} s after the last fault\n`
        : `${failureText(failure)}\n`,
    );
    stdout(`${(virtualMs / 1000).toFixed(1)} s, ${events} events, trace ${traceSha256}\n`);
    return failure === undefined ? 0 : 1;
  },
};
