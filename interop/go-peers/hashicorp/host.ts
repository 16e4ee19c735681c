import { join } from 'node:path';

import { buildSync } from 'esbuild';

import { goBinary } from '../../harness/build.ts';
import { HarnessError } from '../../harness/errors.ts';
import { ManagedProcess } from '../../harness/managed-process.ts';
import type { Namespace } from '../../harness/netns.ts';
import { BUILD_DIR, FROM_SOURCE } from '../../harness/paths.ts';
import type { Commands } from './protocol.ts';

const PROGRAM = join(import.meta.dirname, 'host-program.ts');
let isCompiled = false;

/** A process with members on HashiCorp's network: ours, or those of hashicorp/memberlist. */
export class Host implements AsyncDisposable {
  readonly process: ManagedProcess;
  readonly #url: string;

  private constructor(process: ManagedProcess, url: string) {
    this.process = process;
    this.#url = url;
  }

  /** @param from where our packages are loaded from. Builds run without a loader, which would slow them down. */
  static async start(
    side: 'ours' | 'go',
    namespace: Namespace,
    from: 'sources' | 'builds' = 'sources',
  ): Promise<Host> {
    const [command = '', ...args] =
      side === 'go'
        ? [await goBinary('hashicorp')]
        : [process.execPath, ...(from === 'sources' ? [...FROM_SOURCE, PROGRAM] : [compiled()])];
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

function compiled(): string {
  const outfile = join(BUILD_DIR, 'hashicorp-host.mjs');
  // Once, because another host may be loading it.
  if (!isCompiled)
    buildSync({
      entryPoints: [PROGRAM],
      outfile,
      format: 'esm',
      bundle: true,
      packages: 'external',
      platform: 'node',
    });
  isCompiled = true;
  return outfile;
}
