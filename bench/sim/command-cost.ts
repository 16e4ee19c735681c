import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface CommandCost {
  /** Of the whole process, with all its threads. */
  readonly cpuS: number;
  /** Wall time until its first output. */
  readonly firstLineS: number;
}

/** Preloaded into the command, whose parent cannot read its CPU time. */
const REPORT_CPU = `process.on('exit', () => require('node:fs').writeFileSync('cpu.json', JSON.stringify(process.cpuUsage())));`;

/** Runs `ml-sim run` of a built checkout in a new folder with these files. @throws {TypeError} unless it exits with 0 */
export async function costOfRun(
  args: readonly string[],
  files: Readonly<Record<string, string>>,
  checkout: string,
): Promise<CommandCost> {
  const cwd = mkdtempSync(join(tmpdir(), 'ml-bench-'));
  try {
    symlinkSync(join(checkout, 'apps/sim/node_modules'), join(cwd, 'node_modules'));
    for (const [name, text] of Object.entries({ ...files, 'cpu.cjs': REPORT_CPU }))
      writeFileSync(join(cwd, name), text);
    const command = [join(checkout, 'apps/sim/dist/main.js'), 'run', ...args];
    const startMs = performance.now();
    const child = spawn(process.execPath, ['--require', './cpu.cjs', ...command], { cwd });
    let firstLineS = 0;
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (bytes) => {
        firstLineS ||= (performance.now() - startMs) / 1000;
        output += bytes;
      });
    }
    const [code] = await once(child, 'close');
    if (code !== 0)
      throw new TypeError(`run ${args.join(' ')} ended with ${code} in ${checkout}:\n${output}`);
    const { user, system } = JSON.parse(readFileSync(join(cwd, 'cpu.json'), 'utf8'));
    return { cpuS: (user + system) / 1e6, firstLineS };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
