import type { NameService } from '../name-service.ts';
import type { Network } from '../network.ts';
import type { SimProcess } from '../process.ts';

/** What the stand-ins for Node's modules act on: one process and its surroundings. */
export interface Host {
  readonly owner: SimProcess;
  readonly network: Network;
  readonly names: NameService;
  /** The path of the program. */
  readonly program: string;
  /** Absolute paths of the real files and folders that it may read. */
  readonly files: readonly string[];
  /** The npm package that is calling now; undefined for the program's own code. */
  caller(): string | undefined;
  onHttpListening(): void;
}

/** A module, or a part of one. */
export type Exports = Record<string, unknown>;

/** A function of a program. */
export type Callback = (...args: unknown[]) => unknown;

/** The callback among the arguments of a Node function. */
export function callbackOf(args: readonly unknown[]): Callback | undefined {
  return args.findLast((arg): arg is Callback => typeof arg === 'function');
}
