import { execFileSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { execPath } from 'node:process';
import { describe, expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { program, programFiles } from './program.ts';

type Files = Readonly<Record<string, string>>;

const WAITS = { 'wait.cjs': 'if (process.env.HOSTNAME === "node-0") setInterval(() => {}, 1e6);' };

async function output(files: Files, env = {}): Promise<{ file: string; text: string }> {
  const file = programFiles({ ...files, ...WAITS });
  const preload = { NODE_OPTIONS: `--require "${join(dirname(file), 'wait.cjs')}"` };
  const sim = await simulate({ program: file, replicas: 1, env: { ...preload, ...env } });
  return {
    file,
    text: sim
      .logs()
      .map(({ text }) => text)
      .join('\n'),
  };
}

/** Each program prints the same on Node. */
const AS_IN_NODE: Record<string, Files> = {
  'computed require and import(), and JSON': {
    'app.cjs': `const name = ['./li', 'b'].join('');
      console.log(require(name), require.resolve(name).endsWith('lib.js'), require('./data').a);
      import(name + '.mjs').then((all) => console.log(Object.keys(all), all.default()));`,
    'lib.js': 'module.exports = module.parent === require.main;',
    'lib.mjs':
      'export default function () { return import.meta.url.endsWith("lib.mjs"); } export const z = 1, a = 2;',
    'data.json': '{ "a": 1 }',
  },
  'sloppy CommonJS': {
    'app.cjs': `#!/usr/bin/env node
      leaked = 010; with ({ a: 1 }) console.log(a, globalThis.leaked, this === exports, (function () { return this; })() === global);
      return;`,
  },
  'class and function names': {
    'app.mjs': `import a from './a.mjs'; import b from './b.mjs'; import c from './c.mjs';
      class NotFound { static of() { return new NotFound(); } }
      console.log(NotFound.name, a.name, b.name, c.name, String(NotFound));`,
    'a.mjs': 'export default class {}',
    'b.mjs': 'export default async function* () {}',
    'c.mjs': 'export default (() => {})\nconsole.log("next")',
  },
  'live bindings, through re-exports too': {
    'app.mjs': `import { count, next, all } from './relay.mjs';
      next(); console.log(count, all.count, all['a b']);`,
    'relay.mjs': 'export * from "./counter.mjs"; export * as all from "./counter.mjs";',
    'counter.mjs': `export let count = 0
      export function next() { count++; [count] = [count * 10]; { let count = 5; count++ } }
      export { count as "a b" }`,
  },
  'cycles and top-level await': {
    'app.mjs': `import './slow.mjs'; import { read } from './cycle.mjs';
      export function hoisted() { return 'hoisted'; }
      const late = 'late'; export { late }; console.log(read());`,
    'slow.mjs': 'console.log(1); await new Promise((done) => setTimeout(done, 5)); console.log(3);',
    'cycle.mjs': `import { hoisted, late } from './app.mjs'; console.log(2, hoisted()); export const read = () => late;`,
  },
  'CommonJS and ES modules import each other': {
    'app.mjs': `import whole, { a } from './compiled.cjs'; import * as all from './star.mjs';
      console.log(whole.default, a, all.a, whole.esm.default, whole.esm.__esModule);`,
    'compiled.cjs':
      'exports.__esModule = true; exports.default = 1; exports.a = 2; exports.esm = require("./esm.mjs");',
    'star.mjs': 'export * from "./other.cjs";',
    'other.cjs': 'exports.a = 4;',
    'esm.mjs': 'export default 3;',
  },
  'conditional exports, subpath imports and missing modules': {
    'app.mjs': `import kind from '#dual'; import { createRequire } from 'node:module';
      const require = createRequire(import.meta.url);
      console.log(kind, require('#dual'), await import('missing').catch(({ code }) => code));
      try { require('missing'); } catch ({ code }) { console.log(code); }`,
    'package.json': '{ "imports": { "#dual": { "import": "./esm.mjs", "require": "./cjs.cjs" } } }',
    'esm.mjs': 'export default "esm";',
    'cjs.cjs': 'module.exports = "cjs";',
  },
  'source maps and the compile cache, where Node has them': {
    'app.cjs': `const Module = require('module'); Module.setSourceMapsSupport?.(false);
      console.log(JSON.stringify(Module.getSourceMapsSupport?.()));
      console.log(typeof Module.enableCompileCache?.(__dirname).status, Module.flushCompileCache?.());`,
  },
  'a patched require, and a cleared cache': {
    'app.cjs': `const Module = require('module'); const { require: original } = Module.prototype;
      Module.prototype.require = function (id) { console.log('loads', id); return original.call(this, id); };
      require('./lib.cjs'); delete require.cache[require.resolve('./lib.cjs')]; require('./lib.cjs');`,
    'lib.cjs': 'require("node:http");',
  },
  "values from Node's modules belong to the program's classes": {
    'app.mjs': `import assert from 'node:assert'; import { EventEmitter } from 'node:events';
      import { readFile } from 'node:fs/promises'; import path from 'node:path';
      const reading = readFile('/no/such/file');
      assert.deepStrictEqual(path.parse('/a'), { root: '/', dir: '/', base: 'a', ext: '', name: 'a' });
      console.log(reading instanceof Promise, await reading.catch((error) => error instanceof Error && !(error instanceof TypeError)));
      console.log(Object.getPrototypeOf(path.parse('/')) === Object.prototype, structuredClone([]).constructor === Array);
      console.log(Buffer.alloc(1) instanceof Uint8Array, new Date().constructor === Date, [] instanceof Date);
      try { new EventEmitter().emit('error', new RangeError('mine')); } catch (error) { console.log(error.name); }`,
  },
  'what libraries expect of cluster, zlib and fetch': {
    'app.mjs': `import cluster from 'node:cluster'; import channels from 'node:diagnostics_channel';
      import { once } from 'node:events'; import http from 'node:http'; import zlib from 'node:zlib';
      class Counting extends zlib.DeflateRaw { count() { return 1; } }
      console.log(cluster.on('message', () => {}).isPrimary, new Counting().count());
      channels.subscribe('undici:request:create', ({ request }) => request.addHeader('traceparent', request.path));
      channels.subscribe('undici:request:headers', ({ response }) => console.log(response.statusCode));
      const server = http.createServer((req, res) => res.writeHead(202, { connection: 'close' }).end(req.headers.traceparent));
      await once(server.listen(0, '127.0.0.1').unref(), 'listening');
      console.log(await (await fetch('http://127.0.0.1:' + server.address().port + '/a')).text());`,
  },
  'messages between ports, and marks': {
    'app.mjs': `const { port1, port2 } = new MessageChannel();
      port1.onmessage = ({ data }) => { console.log(data, performance.measure('m', 'a').entryType); port1.close(); };
      performance.mark('a'); port2.postMessage({ a: [1] });`,
  },
};

test.each(Object.entries(AS_IN_NODE))('%s, as in Node', async (_, files) => {
  const { file, text } = await output(files);
  expect(text).not.toBe('');
  expect(text).toBe(execFileSync(execPath, [file], { encoding: 'utf8', env: {} }).trimEnd());
});

describe('TypeScript', () => {
  test('follows tsconfig.json: extends, paths and decorator metadata', async () => {
    const { text } = await output({
      'main.ts': `import './metadata'; import { Greeter, Options } from '@app/greeter';
        const Injectable = (): ClassDecorator => () => {};
        @Injectable() class Controller { static self = Controller; constructor(readonly greeter: Greeter, options: Options, n: number) {} }
        console.log(Controller.name, Controller.types.map(({ name }) => name).join());`,
      'metadata.ts': 'Reflect.metadata = (key, value) => (target) => void (target.types = value);',
      'lib/greeter.ts': 'export class Greeter {} export interface Options {}',
      'tsconfig.json': '{ "extends": "./base.json", /* a comment */ }',
      'base.json': JSON.stringify({
        compilerOptions: {
          experimentalDecorators: true,
          emitDecoratorMetadata: true,
          paths: { '@app/*': ['./lib/*'] },
        },
      }),
    });
    expect(text).toBe('Controller Greeter,Object,Number');
  });

  test('imports .ts as .js, and its stack traces point at the source', async () => {
    const { text } = await output({
      'app.mts': 'import { fail } from "./lib.js";\ntype A = 1;\n\nconsole.log(fail().stack);',
      'lib.ts': 'interface B {}\n\nexport const fail = (): Error => new Error("boom");',
    });
    expect(text).toMatch(/^Error: boom\n +at .*lib\.ts:3:34\)\n +at app\.mts:4:13$/);
  });
});

test.each([
  ['import "missing";', "Cannot find module 'missing'"],
  ['const = 1;', 'app.mjs:1:6'],
])('%s does not compile', async (source, message) => {
  await expect(simulate({ program: program(source) })).rejects.toMatchObject({
    code: 'ML_SIM_USAGE',
    message: expect.stringContaining(message),
  });
});

test('globals, prototypes and diagnostics channels belong to one process', async () => {
  const sim = await simulate({
    program: program(`import channels from 'node:diagnostics_channel'; import http from 'node:http';
      let heard = 0; channels.subscribe('c', () => heard++);
      const homes = [globalThis, Promise, Array.prototype, Object.prototype, http.ServerResponse.prototype];
      export const patch = () => { for (const home of homes) home.mark = 1; channels.channel('c').publish(); };
      export const seen = () => [...homes.map(({ mark }) => mark ?? 0), heard, new Function('return Date.now()')() === Date.now()];`),
  });
  await sim.replica('node-0').call('patch');
  expect(await sim.replica('node-0').call('seen')).toEqual([1, 1, 1, 1, 1, 1, true]);
  expect(await sim.replica('node-1').call('seen')).toEqual([0, 0, 0, 0, 0, 0, true]);
  expect([]).not.toHaveProperty('mark');
});

test.each([
  ['new (await import("node:worker_threads")).Worker("x")', 'worker threads'],
  ['(await import("node:http2")).createServer()', 'HTTP/2'],
  ['(await import("node:dgram")).createSocket("udp4").bind(1)', 'UDP'],
  ['process.dlopen({}, "/x/addon.node")', 'the native addon addon.node'],
])('%s is refused by name', async (source, message) => {
  await expect(simulate({ program: program(source), replicas: 1 })).rejects.toThrow(message);
});
