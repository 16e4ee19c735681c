import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

/** Several times what a pipe holds. */
const VALUE = 'x'.repeat(500_000);
/** Pauses once the output has begun, so that the pipe fills up. */
const SLOW_READER = '{ dd bs=1 count=1 status=none; sleep 1; cat; }';

const api = createServer((_request, response) => {
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify([{ key: 'k', value: VALUE }]));
});
await once(api.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void api.close());

/** Runs a script, which may mount a disk of its own, and returns its output. */
async function shell(script: string): Promise<string> {
  const command = ['unshare', '--mount', 'bash', '-o', 'pipefail', '-c', script];
  return await runCommand(command, scratchFolder(), {
    SERVER: join(REPOSITORY_DIR, 'apps/server/bin/ml-server.js'),
    SIM: join(REPOSITORY_DIR, 'apps/sim/bin/ml-sim.js'),
    ML_SERVER_URL: `http://127.0.0.1:${api.address().port}`,
  });
}

test('a slow reader gets the whole export', async () => {
  const output = await shell(`node "$SERVER" kv export | ${SLOW_READER}`);
  expect(JSON.parse(output).k).toHaveLength(VALUE.length);
});

test('Ctrl-C ends the wait for a reader, with an exit code that says so', async () => {
  const script = `set -m; mkfifo pipe; node "$SERVER" kv export >pipe &
    exec 3<pipe; head -c 70000 <&3 >/dev/null; kill -INT $!; set +m; wait $!; echo $?`;
  expect(await shell(script)).toBe('130\n');
});

test.each([
  ['ml-server', '"$SERVER" kv export'],
  ['ml-sim', '"$SIM" run crash'],
])('%s does not lose a Ctrl-C that arrives during its only write', async (_, command) => {
  const preload = `const { write } = process.stdout;
    process.stdout.write = function (text) {
      process.kill(process.pid, "SIGINT");
      this.write = write;
      return this.write(text);
    };`;
  const script = `echo '${preload}' >preload.cjs; mkfifo pipe; exec 3<>pipe; head -c 65536 /dev/zero >&3
    timeout 60 node --require ./preload.cjs ${command} >pipe; echo $?`;
  expect(await shell(script)).toBe('130\n');
});

describe.each([
  ['ml-server', 'node "$SERVER" kv export'],
  ['ml-sim', 'node "$SIM" list'],
])('%s', (_, command) => {
  test('writes its error to a pipe that is full at first', async () => {
    const writer = `{ head -c 65536 /dev/zero; ${command} --nonsense 2>&1; true; }`;
    expect(await shell(`${writer} | { sleep 4; tr -d '\\0'; }`)).toContain('nonsense');
  });

  test('ends quietly when its reader has gone', async () => {
    expect(await shell(`{ ${command} | true; } 2>&1`)).toBe('');
  });

  test.each([
    ['is full', 4096],
    ['fills up during a write', 4000],
  ])('fails when the disk %s', async (_when, usedBytes) => {
    const script = `mkdir disk; mount -t tmpfs -o size=4k tmpfs disk; head -c ${usedBytes} /dev/zero >disk/out
      ${command} 2>&1 >>disk/out; echo $?`;
    expect(await shell(script)).toMatch(/^the output is incomplete: ENOSPC.*\n1\n$/);
  });
});

describe('a URL that closes each connection at once', async () => {
  const closing = createTcpServer((socket) => socket.destroy());
  await once(closing.listen(0, '127.0.0.1'), 'listening');
  afterAll(() => void closing.close());
  const url = `http://127.0.0.1:${closing.address().port}`;

  test.each(
    [`members --url=${url}`, `-product.config=${url}`, `doctor join -product.config=${url}`].map(
      (line) => [line.replace(url, 'URL'), line],
    ),
  )('ends ml-server %s with code 1 and the cause', async (_name, line) => {
    const output = await shell(`node "$SERVER" ${line} 2>&1; echo $?`);
    expect(output).toMatch(/(closed|ECONNRESET|EPIPE).*\n1\n$/s);
  });
});
