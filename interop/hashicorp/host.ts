import { join } from 'node:path';

import { goBinary } from '../harness/build.ts';
import { HarnessError } from '../harness/errors.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import type { Namespace } from '../harness/netns.ts';
import { FROM_SOURCE } from '../harness/paths.ts';
import type { Commands } from './protocol.ts';

/** A process with members on HashiCorp's network: ours, or those of hashicorp/memberlist. */
export class Host implements AsyncDisposable {
  readonly process: ManagedProcess;
  readonly #url: string;

  private constructor(process: ManagedProcess, url: string) {
    this.process = process;
    this.#url = url;
  }

  /** @param nodeArgs how Node loads our packages. Default: from their sources. */
  static async start(
    side: 'ours' | 'go',
    namespace: Namespace,
    nodeArgs: readonly string[] = FROM_SOURCE,
  ): Promise<Host> {
    const [command = '', ...args] =
      side === 'go'
        ? [await goBinary('hashicorp')]
        : [process.execPath, ...nodeArgs, join(import.meta.dirname, 'host-program.ts')];
    const child = await ManagedProcess.start({
      name: side,
      command,
      args: [...args, `-control=${namespace.address}`],
      namespace,
    });
    const { controlUrl } = await child.firstJson<{ readonly controlUrl: string }>();
    return new Host(child, controlUrl);
  }

  /** @throws {HarnessError} with the text of the process if the command fails */
  async run<Name extends keyof Commands>(
    command: Name,
    args: Parameters<Commands[Name]>[0],
  ): Promise<ReturnType<Commands[Name]>> {
    const response = await fetch(`${this.#url}/${command}`, {
      method: 'POST',
      // A kept connection could time out just as it is used again.
      headers: { connection: 'close' },
      body: JSON.stringify(args),
    });
    const text = await response.text();
    if (!response.ok) throw new HarnessError(`${this.process.name}: ${command} failed: ${text}`);
    return JSON.parse(text);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.process.kill();
  }
}
