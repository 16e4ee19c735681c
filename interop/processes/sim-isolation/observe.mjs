// Simulates walker.cjs twice, beside a real file and a real server, and prints what real things it has touched.
// With the argument `planted`, the program gets some real functions.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { simulate } from '@ml/sim/test';

/** Small, because it is also tried as the size of a key. */
const PORT = 80;
execFileSync('ip', ['link', 'set', 'lo', 'up']);
const folder = mkdtempSync(join(tmpdir(), 'ml-isolation-'));
const env = { SECRET: join(folder, 'secret'), OUTPUT: join(folder, 'output'), PORT };
writeFileSync(env.SECRET, 'real content');
let connections = 0;
const server = createServer((socket) => socket.destroy(void connections++));
await once(server.listen(PORT, '127.0.0.1'), 'listening');
const sockets = () =>
  ['tcp', 'tcp6', 'udp', 'udp6'].flatMap((name) =>
    readFileSync(`/proc/net/${name}`, 'utf8').split('\n'),
  ).length;
const before = sockets();

const leaks = {
  random: () => randomBytes(8).toString('hex'),
  read: () => readFileSync(env.SECRET, 'utf8'),
  write: () => writeFileSync(env.OUTPUT, ''),
  dial: () => void connect(PORT, '127.0.0.1').on('error', () => {}),
};
const replace = process.argv[2] === 'planted' ? { os: leaks } : {};
const logs = [];
for (const _ of [1, 2]) {
  const sim = await simulate({
    program: new URL('walker.cjs', import.meta.url),
    replicas: 1,
    env,
    replace,
  });
  logs.push(sim.logs().map(({ text }) => text));
  // Clocks that count seconds have to differ too.
  await sleep(1100);
}
const [first, second] = logs;
const differing = first.filter((line, at) => line !== second[at]).map((line) => line.split(' ')[0]);
console.log(
  JSON.stringify({
    called: Number(/^called (\d+)/m.exec(first.join('\n'))?.[1]),
    differing: [...new Set(differing)],
    hasRead: first.some((line) => line.includes('real content')),
    files: readdirSync(folder).sort(),
    hasSockets: connections > 0 || sockets() !== before,
  }),
);
rmSync(folder, { recursive: true });
process.exit();
