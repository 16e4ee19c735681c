import { runCli } from '../src/cli/cli.ts';

/** What a command line came to. */
export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs `ml-sim` in this process, as if it had a terminal. */
export async function mlSim(
  argv: readonly string[],
  signal: AbortSignal = new AbortController().signal,
  onErr: (text: string) => void = () => {},
  env: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  let out = '';
  let err = '';
  const code = await runCli(argv, {
    env: { ML_BUILD_REVISION: 'abc', ...env },
    signal,
    stdout: (text) => {
      out += text;
    },
    stderr: (text) => {
      err += text;
      onErr(text);
    },
    showsProgress: true,
  });
  return { code, out, err };
}
