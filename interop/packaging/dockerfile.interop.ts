import { exec, execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

import { serverMain } from '../harness/build.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';

const run = promisify(execFile);
const shell = promisify(exec);

test('the steps of the Dockerfile make a server and a simulator that run without their sources', async () => {
  await serverMain();
  const dir = await mkdtemp(join(tmpdir(), 'ml-dockerfile-'));
  try {
    const source = join(dir, 'source');
    const out = join(dir, 'out');
    await mkdir(source);
    const files = 'git ls-files --cached --others --exclude-standard -z';
    await shell(`${files} | tar --null --files-from=- --create | tar --extract -C ${source}`, {
      cwd: REPOSITORY_DIR,
    });
    const text = await readFile(join(REPOSITORY_DIR, 'deploy/Dockerfile'), 'utf8');
    const steps = [...text.slice(text.indexOf(' AS build')).matchAll(/^RUN (.*)$/gm)].map(
      ([, step = '']) => step,
    );
    const env = {
      ...process.env,
      ML_BUILD_REVISION: 'abc',
      npm_config_prefer_offline: 'true',
      pnpm_config_prefer_offline: 'true',
      // What was built from the same sources is taken from there.
      TURBO_CACHE_DIR: join(REPOSITORY_DIR, '.turbo/cache'),
    };
    for (const step of steps)
      await shell(step.replaceAll(' /out/', ` ${out}/`), { cwd: source, env });
    await rm(source, { recursive: true });

    const entryPoint = async (stage: string, ...args: readonly string[]): Promise<string> => {
      const pattern = `AS ${stage}\\n.*?COPY --from=build /out/(\\S+) /app\\n.*?ENTRYPOINT \\["tini", "--", "(.*?)"`;
      const [, folder = '', program = ''] = new RegExp(pattern, 's').exec(text) ?? [];
      return (await run(join(out, folder, 'bin', program), args, { cwd: dir, env })).stdout;
    };
    expect(await entryPoint('server', '-version')).toContain('revision: abc');
    const job = await readFile(join(REPOSITORY_DIR, 'deploy/sim-swarm-job.yaml'), 'utf8');
    const flags = [...job.matchAll(/^ +- (--.*)$/gm)].map(([, flag = '']) =>
      flag.replace('$(JOB_COMPLETION_INDEX)', '0').replace(/^--seeds=\d+/, '--seeds=8'),
    );
    expect(await entryPoint('sim', 'swarm', ...flags)).toMatch(/^commit abc.*^1 seeds, 0 failed/ms);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}, 600_000);
