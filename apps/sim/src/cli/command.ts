import type { FlagTable } from './flags.ts';

/** The exit code that shells give a process that Ctrl-C has ended. */
export const INTERRUPTED = 130;

/** The environment and output of a command. */
export interface CommandContext {
  readonly env: NodeJS.ProcessEnv;
  /** Fires at the first Ctrl-C. A command that never reads it is ended by Ctrl-C at once. */
  readonly signal: AbortSignal;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** Whether to show progress: standard error is a terminal. */
  readonly showsProgress: boolean;
}

/** One subcommand of `ml-sim`. */
export interface Command {
  readonly name: string;
  /** The arguments that are not flags, as the help shows them; empty if it takes none. */
  readonly args: string;
  /** What it does, in a few words. */
  readonly summary: string;
  /** Lines that say more. */
  readonly details?: readonly string[];
  /** For a command that only writes this project's own benchmark pages. It works, but `ml-sim --help` leaves it out. */
  readonly isHidden?: boolean;
  readonly flags: FlagTable;
  /** Runs it and returns the exit code. @throws {SimUsageError} for a usage error */
  run(argv: readonly string[], context: CommandContext): Promise<number>;
}
