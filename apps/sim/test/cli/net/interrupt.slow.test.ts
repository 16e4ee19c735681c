import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { start } from './ml-sim-process.ts';

/** Longer than anybody waits. */
const SCENARIO = `description: A run without end.
mode: membership
gossip: { preset: lan }
nodes: 3
duration: 100000h
sample: 1s
assert:
  - deaths == 0
`;

test('Ctrl-C ends a run with code 130, and the reports cover the time until then', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'ml-sim-'));
  try {
    const paths = {
      yaml: join(folder, 's.yaml'),
      json: join(folder, 's.json'),
      html: join(folder, 's.html'),
    };
    await writeFile(paths.yaml, SCENARIO);
    const child = start([
      'run',
      paths.yaml,
      '--progress',
      '--json',
      paths.json,
      '--html',
      paths.html,
    ]);
    let out = '';
    let err = '';
    const closed = once(child, 'close');
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      out += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      const running = /x real time/.test(err);
      err += text;
      if (!running && /x real time/.test(err)) child.kill('SIGINT');
    });
    const [code, signal] = await closed;
    expect([code, signal], err).toEqual([130, null]);
    expect(out).toMatch(
      /^interrupted at .*\npartial: 1 of 1 assertions held\nok (.*\n)+virtual time /,
    );
    expect(out).toMatch(/\ntrace sha256 [0-9a-f]{64}\n$/);
    const result: unknown = JSON.parse(await readFile(paths.json, 'utf8'));
    expect(result).toMatchObject({ interrupted: true, passed: false, verdicts: [{ held: true }] });
    expect(result).toHaveProperty('samples.0.atMs', 1000);
    expect(await readFile(paths.html, 'utf8')).toContain('so this report is partial');
  } finally {
    await rm(folder, { recursive: true });
  }
});

test('Ctrl-C ends a command that has no partial result at once', async () => {
  const child = start(['replay', '--seed', '1']);
  // It says what it runs before it begins.
  child.stdout.once('data', () => child.kill('SIGINT'));
  let more = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    more += text;
  });
  const [code, signal] = await once(child, 'close');
  expect([code, signal]).toEqual([null, 'SIGINT']);
  expect(more).not.toContain('trace');
});

test('a reader that wants only the first lines ends the program without an error', async () => {
  const program = start(['list']);
  program.stdout.destroy();
  const errors: string[] = [];
  program.stderr.setEncoding('utf8').on('data', (text: string) => errors.push(text));
  const [code] = await once(program, 'close');
  expect({ code, errors }).toEqual({ code: 0, errors: [] });
});
