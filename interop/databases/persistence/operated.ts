import { join } from 'node:path';
import { execPath } from 'node:process';
import { onTestFinished } from 'vitest';
import { HarnessError } from '../../harness/errors.ts';
import { ManagedProcess } from '../../harness/managed-process.ts';
import { INTEROP_DIR } from '../../harness/paths.ts';

export const OPERATED: string = join(INTEROP_DIR, 'databases/persistence/operated.mjs');

/** How a replica is run. */
export interface Launch {
  /** Default: {@link OPERATED}. */
  readonly program?: string;
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** A process of operated.mjs. */
export interface Replica {
  readonly process: ManagedProcess;
  readonly address: string;
  call(name: string, ...args: readonly unknown[]): Promise<unknown>;
  /** Shuts it down gracefully. */
  stop(): Promise<void>;
}

/** Resolves when `joinCluster()` has. The process ends with the test. */
export async function startReplica(
  options: object,
  others: readonly Replica[] = [],
  { program = OPERATED, flags = [], env = {} }: Launch = {},
): Promise<Replica> {
  const argument = JSON.stringify({ ...options, join: others.map(({ address }) => address) });
  const args = [...flags, program, argument];
  const process = await ManagedProcess.start({ name: 'replica', command: execPath, args, env });
  onTestFinished(() => process[Symbol.asyncDispose]());
  const { address, port } = await process.firstJson<{ address: string; port: number }>();
  const call = async (...command: readonly unknown[]): Promise<unknown> => {
    const request = { method: 'POST', body: JSON.stringify(command) };
    const { result, error } = Object(
      await (await fetch(`http://127.0.0.1:${port}`, request)).json(),
    );
    if (error !== undefined) throw new HarnessError(error);
    return result;
  };
  const stop = async (): Promise<void> => {
    await call('shutdown');
    await process.kill();
  };
  return { process, address, call, stop };
}

/** As {@link startReplica}, and waits until it is ready. */
export async function readyReplica(...args: Parameters<typeof startReplica>): Promise<Replica> {
  const replica = await startReplica(...args);
  await replica.call('ready', 280_000);
  return replica;
}

/** Starts the successor, and then shuts the old replica down. */
export async function replace(old: Replica, options: object, launch?: Launch): Promise<Replica> {
  const next = await readyReplica(options, [old], launch);
  await old.stop();
  return next;
}

/** The keys of a map after a cold start. */
export async function storedKeys(
  options: object,
  map = 'sessions',
  launch?: Launch,
): Promise<unknown> {
  const replica = await readyReplica(options, [], launch);
  const keys = await replica.call('keys', map);
  await replica.stop();
  return keys;
}
