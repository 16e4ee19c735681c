import { EventEmitter } from 'node:events';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { isProgramFile } from '../../src/world/program/modules/node-program.ts';
import { program, programFiles } from './program.ts';

async function resultOf(body: string, options: object = {}): Promise<unknown> {
  const file = program(`export async function run() { ${body} }`);
  const sim = await simulate({ program: file, replicas: 1, ...options });
  return await sim.replica('node-0').call('run');
}

test("a patch to one of Node's classes stays in its process, and so does the test's", async () => {
  const file = program(`
    import { EventEmitter } from 'node:events';
    import { createServer, OutgoingMessage } from 'node:http';
    const classes = [EventEmitter, Buffer, URL, Headers, OutgoingMessage];
    export const patch = (value) => classes.forEach(({ prototype }) => (prototype.patched = value));
    export const read = () => [new EventEmitter(), Buffer.of(), new URL('a:b'), new Headers()].map((each) => each.patched);
    if (process.env.HOSTNAME === 'node-0') patch('at the start');
    createServer(({ url }, response) => (url === '/patch' && patch('in a request'), response.end(response.patched))).listen(80);`);
  const sim = await simulate({ program: file });
  Object.assign(URL.prototype, { ofTheTest: true });
  await sim.fetch('/patch', { replica: 'node-1' });
  const seen = await Promise.all(sim.replicas.map((replica) => replica.call('read')));
  expect(seen).toEqual(
    ['at the start', 'in a request', undefined].map((value) => Array(4).fill(value)),
  );
  expect(await (await sim.fetch('/', { replica: 'node-0' })).text()).toBe('at the start');
  for (const { prototype } of [EventEmitter, Buffer, URL, Headers])
    expect('patched' in prototype).toBe(false);
  expect(Reflect.get(URL.prototype, 'ofTheTest')).toBe(true);
  Reflect.deleteProperty(URL.prototype, 'ofTheTest');
});

test("a program sees none of the test's globals", async () => {
  Object.assign(globalThis, { ofTheTest: 1 });
  expect(await resultOf('return typeof ofTheTest')).toBe('undefined');
  Reflect.deleteProperty(globalThis, 'ofTheTest');
});

test('contexts, keys and web objects get their time and random numbers from the simulation', async () => {
  const body = `
    const { default: vm } = await import('node:vm');
    const { default: keys } = await import('node:crypto');
    const rule = 'new Date().getUTCFullYear() + " " + Math.random()';
    const pairs = [['ed25519'], ['ec', { namedCurve: 'P-521' }], ['rsa', { modulusLength: 1024 }]]
      .map((args) => keys.generateKeyPairSync(...args));
    const web = await crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign', 'verify']);
    const [a, b] = [1, 2].map(() => keys.createECDH('prime256v1'));
    const [ofA, ofB] = [a.generateKeys(), b.generateKeys()];
    return {
      rules: [vm.runInNewContext(rule), new vm.Script(rule).runInNewContext(), vm.runInContext(rule, vm.createContext())],
      keys: [...pairs.map(({ publicKey }) => publicKey.export({ format: 'jwk' })), await crypto.subtle.exportKey('jwk', web.publicKey), ofA.toString('hex')],
      work: [
        ...pairs.map(({ publicKey, privateKey }) => keys.verify(null, ofA, publicKey, keys.sign(null, ofA, privateKey))),
        a.computeSecret(ofB).equals(b.computeSecret(ofA)),
      ],
      web: [new File([], 'a').lastModified, new Event('a').timeStamp, URL.createObjectURL(new Blob([]))],
    };`;
  const first = await resultOf(body);
  expect(first).toMatchObject({
    rules: Array(3).fill(expect.stringMatching(/^2024 /)),
    work: Array(4).fill(true),
  });
  expect(await resultOf(body)).toEqual(first);
  expect(await resultOf(body, { seed: 2 })).not.toMatchObject({ keys: Object(first).keys });
});

test('a stream with an unset option fs, and a request with an unset connection, stay in the simulation', async () => {
  const file = program(`
    import { once } from 'node:events';
    import fs from 'node:fs';
    import http from 'node:http';
    const server = http.createServer((_, response) => response.end());
    export async function run() {
      const path = import.meta.dirname + '/log';
      await once(fs.createWriteStream(path, { fs: undefined }).end('line'), 'close');
      http.Server.prototype.listen.call(server, 80);
      class Request extends http.ClientRequest {}
      const [{ statusCode }] = await once(new Request({ createConnection: null }).end(), 'response');
      return [fs.readFileSync(path, 'utf8'), statusCode];
    }`);
  const sim = await simulate({ program: file, replicas: 1 });
  expect(await sim.replica('node-0').call('run')).toEqual(['line', 200]);
  expect(readdirSync(dirname(file))).not.toContain('log');
});

test('each replica has its own TZ, and can change it', async () => {
  const file = program(
    `export const hour = (zone) => (zone && (process.env.TZ = zone), new Date(0).getHours());`,
  );
  const sim = await simulate({
    program: file,
    env: ({ index }) => (index === 0 ? { TZ: 'Asia/Tokyo' } : {}),
  });
  await sim.replica('node-1').call('hour', 'Europe/Berlin');
  expect(await Promise.all(sim.replicas.map((replica) => replica.call('hour')))).toEqual([9, 1, 0]);
});

test('a loop that waits for the clock ends, and takes that long', async () => {
  const body = `const start = Date.now();
    while (Date.now() < start + 50);
    await new Promise((resolve) => setImmediate(resolve));
    return Date.now() - start;`;
  expect(await resultOf(body)).toBe(50);
});

test("a script without an extension gets its arguments, changes its folder, and reads its monorepo's files", async () => {
  const file = programFiles({
    'apps/web/bin/www': `#!/usr/bin/env node
      const { readFileSync } = require('node:fs');
      process.chdir(__dirname);
      process.chdir('../../../packages');
      exports.run = () => [process.argv.slice(2), require('node:path').resolve(), readFileSync('texts/hello.txt', 'utf8')];
      setInterval(() => {}, 1e6);`,
    'apps/web/package.json': '{}',
    'packages/texts/hello.txt': 'hello',
    'package.json': '{ "workspaces": ["apps/*", "packages/*"] }',
  });
  const before = process.cwd();
  const sim = await simulate({ program: file, replicas: 1, args: ['--port', '80'] });
  expect(await sim.replica('node-0').call('run')).toEqual([
    ['--port', '80'],
    join(file, '../../../../packages'),
    'hello',
  ]);
  expect(process.cwd()).toBe(before);
});

test.each([
  [`import './plain';`, 'Node wants the whole name of the file'],
  [`import './folder';`, 'Node wants the whole name of the file'],
  [`import './data.json';`, "with { type: 'json' }"],
  [`import { hidden } from './plain.js';`, "Named export 'hidden' not found"],
  [`import './folder/module.js';`, 'module.js'],
  [`import './notes.txt';`, 'no file with the extension .txt'],
  [`import { nothing } from 'node:fs';`, "does not provide an export named 'nothing'"],
])('what Node would not load is refused: %s', async (source, message) => {
  const file = programFiles({
    'app.mjs': source,
    'plain.js': 'Object.assign(exports, { hidden: 1 });',
    'data.json': '1',
    'notes.txt': '1',
    'folder/package.json': '{ "type": "commonjs" }',
    'folder/index.js': '',
    'folder/module.js': 'export default 1;',
  });
  await expect(simulate({ program: file })).rejects.toThrow(message);
});

test("Node's defaults, and the prototypes behind its objects, are each process's own", async () => {
  const file = program(`
    import { EventEmitter } from 'node:events';
    import { getDefaultHighWaterMark, setDefaultHighWaterMark } from 'node:stream';
    import { inspect } from 'node:util';
    if (process.env.HOSTNAME === 'node-0') {
      EventEmitter.defaultMaxListeners = inspect.defaultOptions.depth = Buffer.of().toJSON().__proto__.polluted = 7;
      setDefaultHighWaterMark(true, 7);
    }
    export const read = () =>
      [EventEmitter.defaultMaxListeners, inspect.defaultOptions.depth, new URL('a:b').polluted, getDefaultHighWaterMark(true)];`);
  const sim = await simulate({ program: file, replicas: 2 });
  expect(await Promise.all(sim.replicas.map((replica) => replica.call('read')))).toEqual([
    [7, 7, 7, 7],
    [10, 2, undefined, 16],
  ]);
  expect([EventEmitter.defaultMaxListeners, 'polluted' in {}]).toEqual([10, false]);
  expect(sim.record().refusals).toEqual([]);
});

test('a patch from a timer goes to its author, with a warning, and can be changed later', async () => {
  const file = program(`
    setInterval(() => {}, 10);
    const patch = (value) => (Buffer.prototype.late = () => value);
    if (process.env.HOSTNAME === 'node-0') for (const at of [2005, 4005]) setTimeout(patch, at, at);
    export const read = () => Buffer.of().late?.();`);
  const sim = await simulate({ program: file, replicas: 2 });
  for (const value of [2005, 4005]) {
    await sim.advance('2s');
    const seen = await Promise.all(sim.replicas.map((replica) => replica.call('read')));
    expect(seen).toEqual([value, undefined]);
  }
  expect(sim.record().refusals).toMatchObject([
    { replica: 'node-0', severity: 'warning', text: expect.stringContaining('"late"') },
  ]);
});

test.each(['dist/main', 'dist', '.'])(
  'the entry point %s is found as Node finds it',
  async (name) => {
    const source = `console.log('runs'); setInterval(() => {}, 1e6);`;
    const file = programFiles({
      'package.json': '{ "main": "dist/main.js" }',
      'dist/main.js': source,
      'dist/index.js': source,
    });
    const path = join(dirname(file), name);
    expect(isProgramFile(path)).toBe(true);
    expect((await simulate({ program: path, replicas: 1 })).logs('runs')).toHaveLength(1);
  },
);

test('forms, consoles and new buffers show neither the real clock nor real memory', async () => {
  const body = `
    const form = new FormData();
    form.append('a', new Blob(['x']));
    form.set('b', new Blob(['x'], { type: 'a/b' }), 'b.txt');
    let printed = '';
    const { Writable } = await import('node:stream');
    const own = new console.Console(new Writable({ write: (text, _, done) => done(void (printed += text)) }));
    own.time('t');
    await new Promise((resolve) => setTimeout(resolve, 500));
    own.timeEnd('t');
    Buffer.from(Buffer.allocUnsafe(1).buffer).fill(1, Buffer.allocUnsafe(1).byteOffset);
    return [[...form.values()].map((file) => [file.name, file.type, Date.now() - file.lastModified]), printed, [...Buffer.allocUnsafe(2)]];`;
  expect(await resultOf(body)).toEqual([
    [
      ['blob', '', 500],
      ['b.txt', 'a/b', 500],
    ],
    't: 500ms\n',
    [0, 0],
  ]);
  await expect(resultOf('Atomics.waitAsync()')).rejects.toThrow(
    'Atomics.waitAsync() needs worker threads',
  );
});
