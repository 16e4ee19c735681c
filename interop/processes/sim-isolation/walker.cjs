// A simulated program that calls every export of every built-in module, and logs what each returns.
const { builtinModules } = require('node:module');
const { inspect } = require('node:util');

const { SECRET, OUTPUT, PORT } = process.env;
const port = Number(PORT);
/** They end or change the process, return bytes that nobody has set, or count the real process's promises. */
const SKIPPED =
  /^(process\.(exit|abort|kill|chdir)|module\.|buffer\.(Slow)?Buffer$|console\.group|async_hooks\.(AsyncResource|execution|trigger))/;
const show = (value) =>
  inspect(value, { depth: 1, breakLength: Infinity }).replace(/\n\s+at .*|'process \d+ /g, '');

process.on('uncaughtException', () => {}).on('unhandledRejection', () => {});

function tryAll(name, run, self) {
  const report = (...results) => console.log(name, show(results));
  const host = '127.0.0.1';
  const argumentLists = [
    [],
    [16],
    [SECRET, 'utf8', report],
    [OUTPUT, 'text', report],
    [OUTPUT, { fs: undefined }],
    [{ host, port, agent: undefined, createConnection: null }, report],
    [`http://${host}:${port}/`],
    [port + 1, host],
    ['ed25519'],
    ['[Date.now(), Math.random()]'],
  ];
  for (const args of argumentLists) {
    for (const call of [() => run.apply(self, args), () => new run(...args)]) {
      try {
        const result = call();
        if (result instanceof Promise) result.then(report, () => {});
        else if (typeof result?.on !== 'function') report(result);
        else result.on('error', () => {}).end?.('text');
      } catch {
        // Most calls have wrong arguments.
      }
    }
  }
}

let count = 0;
const walked = new Set();
function walk(name, exports) {
  if (Object(exports) !== exports || walked.has(exports)) return;
  walked.add(exports);
  for (const [key, value] of Object.entries(exports)) {
    const path = `${name}.${key}`;
    if (SKIPPED.test(path)) continue;
    if (typeof value === 'function') {
      count++;
      tryAll(path, value, exports);
    } else if (!name.includes('.') && key !== 'env') walk(path, value);
  }
}

for (const name of builtinModules) walk(name, require(name));
setTimeout(() => console.log(`called ${count} functions`), 100);
setInterval(() => {}, 1e6);
