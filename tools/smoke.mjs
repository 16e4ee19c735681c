// What try-packages.ts runs on each runtime: all that a program does with a cluster, once.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';

setTimeout(() => {
  console.error('the process has not ended within a minute');
  process.exit(1);
}, 60_000).unref();

// Every entry point can be required, and is the same copy as when it is imported.
const require = createRequire(import.meta.url);
for (const name of readdirSync('node_modules/@ml')) {
  const { exports = {} } = JSON.parse(
    readFileSync(`node_modules/@ml/${name}/package.json`, 'utf8'),
  );
  for (const subpath of Object.keys(exports).filter((key) => key !== './proto/*')) {
    const specifier = `@ml/${name}${subpath.slice(1)}`;
    const required = require(specifier);
    for (const [key, value] of Object.entries(await import(specifier))) {
      assert.equal(required[key], value, `two copies of ${key} of ${specifier}`);
    }
  }
}

// b listens on all addresses, so it has to find its own. Its first secret is one that a only accepts.
const [old, next, wrong] = [1, 2, 3].map(() => randomBytes(32).toString('hex'));
const a = await joinCluster({ name: 'a', host: '127.0.0.1', secret: [old, next], log: false });
const b = await joinCluster({ name: 'b', join: a.address, secret: [next, old], log: false });
for (const secret of [undefined, wrong, [wrong, old]]) {
  const outsider = await joinCluster({
    host: '127.0.0.1',
    port: 0,
    join: a.address,
    secret,
    log: false,
  });
  assert.equal(outsider.members.length, 1);
  await outsider.close();
}
const members = [a, b];
while (members.some((member) => member.members.length < 2)) await sleep(10);

b.handle('greet', (name) => `Hello ${name}`);
assert.equal(await a.request(b.self, 'greet', 'Ada'), 'Hello Ada');

await a.map('flags').set('dark', true);
for await (const flags of b.map('flags').watch()) if (flags.get('dark')) break;

// The quorum forms two seconds after the members have joined.
const votes = members.map((member) => member.once({ voters: 2 }));
let runs = 0;
while (runs === 0) {
  const due = new Date();
  await Promise.allSettled(votes.map((once) => once.run('backup', due, () => (runs += 1))));
}
assert.equal(runs, 1);

await b.leave();
await b.close();
await a.close();
