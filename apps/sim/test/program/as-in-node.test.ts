import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { programFiles } from './program.ts';

const PRELUDE = `
  import { AsyncLocalStorage } from 'node:async_hooks';
  import { once } from 'node:events';
  import fs from 'node:fs';
  import http from 'node:http';
  import net from 'node:net';
  import zlib from 'node:zlib';
  async function portOf(server) {
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    return server.address().port;
  }`;

/** Each is the body of an async function, and its result. */
const CASES: Record<string, readonly [string, unknown]> = {
  'the ticks of a timer run before its promise continuations': [
    `const order = [];
    await new Promise((resolve) => setTimeout(() => {
      Promise.resolve().then(() => resolve(order.push('promise')));
      process.nextTick(() => order.push('tick'));
    }, 1));
    return order;`,
    ['tick', 'promise'],
  ],
  'the ticks of a file callback run before its promise continuations': [
    `const order = [];
    await new Promise((resolve) => fs.stat('/', () => {
      Promise.resolve().then(() => resolve(order.push('promise')));
      process.nextTick(() => order.push('tick'));
    }));
    return order;`,
    ['tick', 'promise'],
  ],
  'wrong arguments are refused, and the null device stays empty': [
    `const here = import.meta.dirname;
    fs.mkdirSync(here + '/full/inner', { recursive: true });
    fs.mkdirSync(here + '/empty');
    fs.writeFileSync('/dev/null', 'x');
    return [
      () => net.createServer().listen(NaN),
      () => fs.writeFileSync(here + '/file', undefined),
      () => fs.renameSync(here + '/empty', here + '/full'),
      () => process.chdir(here + '/missing'),
      () => fs.readFileSync('/dev/null', 'utf8'),
      () => ((process.env.ML_NUMBER = 1), process.env.ML_NUMBER),
    ].map((run) => { try { return run(); } catch ({ code }) { return code; } });`,
    ['ERR_SOCKET_BAD_PORT', 'ERR_INVALID_ARG_TYPE', 'ENOTEMPTY', 'ENOENT', '', '1'],
  ],
  'a timer with arguments is the receiver of its callback': [
    `return new Promise((resolve) => {
      const timer = setTimeout(function (word) { resolve([this === timer, word]); }, 1, 'hi');
    });`,
    [true, 'hi'],
  ],
  'a socket says whether an error has closed it': [
    `const closing = async (hangUp) => {
      const port = await portOf(net.createServer((socket) => socket.once('data', () => socket[hangUp]())));
      const socket = net.connect(port, '127.0.0.1').on('error', () => {}).resume();
      socket.write('x');
      return new Promise((resolve) => socket.on('close', resolve));
    };
    return [await closing('end'), await closing('resetAndDestroy')];`,
    [false, true],
  ],
  'sockets keep the AsyncLocalStorage context of connect and listen': [
    `const storage = new AsyncLocalStorage();
    const seen = {};
    const note = (event) => { seen[event] = storage.getStore(); };
    const server = net.createServer((socket) => { note('connection'); socket.end('x'); });
    const port = await storage.run('server', () => portOf(server));
    const socket = storage.run('client', () => net.connect(port, '127.0.0.1'));
    for (const event of ['connect', 'data', 'end', 'close']) socket.on(event, () => note(event));
    await once(socket, 'close');
    return seen;`,
    { connection: 'server', connect: 'client', data: 'client', end: 'client', close: 'client' },
  ],
  'fetch asks for compression, and undoes it': [
    `const codecs = { gzip: zlib.gzipSync, deflate: zlib.deflateSync, br: zlib.brotliCompressSync, other: String };
    const port = await portOf(http.createServer(({ url, headers }, response) => {
      response.writeHead(200, { 'content-encoding': url.slice(1), connection: 'close' });
      response.end(codecs[url.slice(1)](headers['accept-encoding']));
    }));
    const get = async (coding) => (await fetch('http://127.0.0.1:' + port + '/' + coding)).text();
    return Promise.all(Object.keys(codecs).map(get));`,
    Array(4).fill('gzip, deflate'),
  ],
  'a zlib stream puts out at a flush all that it was given': [
    `const [deflate, inflate] = [zlib.createDeflateRaw(), zlib.createInflateRaw().setEncoding('utf8')];
    deflate.pipe(inflate);
    const words = [];
    for (const [word, ...kind] of [['one', zlib.constants.Z_SYNC_FLUSH], ['two']]) {
      deflate.write(word);
      deflate.flush(...kind);
      words.push(...(await once(inflate, 'data')));
    }
    await once(deflate.end(), 'end');
    return words;`,
    ['one', 'two'],
  ],
  'a zlib stream fails on damaged and on truncated input': [
    `const codeOf = async (bytes) => (await once(zlib.createGunzip().resume().end(bytes), 'error'))[0].code;
    return [await codeOf('no gzip'), await codeOf(zlib.gzipSync('x').subarray(0, 12))];`,
    ['Z_DATA_ERROR', 'Z_BUF_ERROR'],
  ],
  'Intl formats the objects of Temporal': [
    `const format = new Intl.DateTimeFormat('en-US', { timeZone: 'UTC', year: 'numeric', month: 'numeric', day: 'numeric' });
    const day = Temporal.PlainDate.from('2027-01-08');
    const next = day.add({ days: 1 });
    return [
      ...[day, day.toPlainDateTime(), day.toZonedDateTime('UTC').toInstant()].flatMap((one) => [
        format.format(one),
        format.formatToParts(one).map(({ value }) => value).join(''),
      ]),
      day.toLocaleString('en-US'),
      format.formatRangeToParts(day, next).filter(({ type }) => type === 'day').length,
    ];`,
    [...Array.from({ length: 7 }, () => '1/8/2027'), 2],
  ],
  'a UUID of version 7 begins with the time': [
    `const { randomUUIDv7 } = await import('node:crypto');
    const before = Date.now();
    const ids = [randomUUIDv7(), randomUUIDv7()];
    const timeOf = (id) => Number.parseInt(id.slice(0, 13).replace('-', ''), 16);
    return [
      ids.every((id) => /^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/.test(id)),
      ids.every((id) => timeOf(id) >= before && timeOf(id) <= Date.now()),
      ids[0] !== ids[1],
    ];`,
    [true, true, true],
  ],
  'a BroadcastChannel can be opened and closed': [
    `const threads = await import('node:worker_threads');
    const channel = new threads.BroadcastChannel('metrics').unref();
    channel.addEventListener('message', () => {});
    channel.close();
    return [channel.name, channel instanceof BroadcastChannel];`,
    ['metrics', true],
  ],
};

test.each(Object.entries(CASES))('%s, simulated as in Node', async (_, [body, expected]) => {
  const file = programFiles({
    'app.mjs': `export { run } from './case.mjs'; setInterval(() => {}, 2 ** 30);`,
    'case.mjs': `${PRELUDE}\nexport async function run() { ${body} }`,
  });
  const sim = await simulate({ program: file, replicas: 1 });
  expect(await sim.replica('node-0').call('run')).toEqual(expected);
  // The simulated disk follows POSIX, so Node on Windows is no reference for it.
  if (process.platform === 'win32' && body.includes('/dev/null')) return;
  const real = await import(file.replace(/app\.mjs$/, 'case.mjs'));
  expect(await real.run()).toEqual(expected);
});
