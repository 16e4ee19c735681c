import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { host, pagesOf, withPages } from '../support/pages.ts';
import { run } from '../support/run-verb.ts';

const exported = async (app) => JSON.parse((await run(app, 'kv export')).text);

async function fileWith(content: unknown): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ml-import-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'values.json'), JSON.stringify(content));
  return join(folder, 'values.json');
}

test.each(['--prefix a/', 'a/ --prefix', '--prefix=a/'])('kv delete %s', async (args) => {
  await withPages(async (app, cluster) => {
    const { kv } = cluster.members[0].member;
    for (let n = 0; n < 300; n++) await kv.values().set(`a/${n}`, n);
    await kv.values().set('a', 1);
    await run(app, 'kv put --ttl=1h a/1 1');
    await run(app, 'counter add a/count 1');
    expect((await run(app, `kv delete ${args}`)).text).toContain('spreading: 300');
    expect(Object.keys(await exported(app))).toEqual(['a', 'ml/counters']);
    expect(JSON.parse((await run(app, `kv delete --ephemeral --json ${args}`)).text)).toEqual({
      deleted: 1,
    });
    expect(await kv.ephemeral().list()).toEqual([]);
  });
});

test('kv delete takes an empty prefix only with --force', async () => {
  await withPages(async (app) => {
    await run(app, 'kv put a 1');
    await expect(run(app, 'kv delete --prefix=')).rejects.toThrow('add --force');
    await run(app, 'kv delete --prefix= --force');
    expect(await exported(app)).toEqual({});
  });
});

test('kv watch --prefix prints the values, and then their changes', async () => {
  await withPages(async (app, cluster) => {
    const values = cluster.members[0].member.kv.values();
    await values.set('a/1', 'one\n\ntwo');
    await values.set('b', 1);
    const watch = run(app, 'kv watch --prefix a/', 3);
    await new Promise((resolve) => setTimeout(resolve, 200));
    await values.delete('a/1');
    const { code, text } = await watch;
    expect([
      code,
      ...text
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ]).toEqual([
      0,
      { type: 'put', key: 'a/1', value: 'one\n\ntwo' },
      { type: 'synced' },
      { type: 'delete', key: 'a/1' },
    ]);
  });
});

test('kv import --replace deletes what the file lacks, within its prefix', async () => {
  await withPages(async (app) => {
    const load = async (content, ...more) =>
      await run(app, ['kv', 'import', '--replace', await fileWith(content), ...more]);
    for (const key of ['a/old', 'a/kept', 'b']) await run(app, `kv put ${key} 1`);
    for (const key of ['a/old-count', 'c']) await run(app, `counter add ${key} 1`);
    await expect(load({ 'a/new': 2, x: 1 }, 'a/')).rejects.toThrow('"x" lacks the prefix "a/"');
    expect((await load({ 'a/kept': 2, 'a/new': 2 }, 'a/')).text).toContain(
      'deleted here, spreading: 1',
    );
    const { 'ml/counters': counters, ...values } = await exported(app);
    expect([values, Object.keys(counters)]).toEqual([
      { 'a/kept': 2, 'a/new': 2, b: 1 },
      ['a/old-count', 'c'],
    ]);
    await load({ z: 1, 'ml/counters': { c: 5 } });
    expect(await exported(app)).toEqual({
      z: 1,
      'ml/counters': { c: { total: 5, shares: expect.anything() } },
    });
  });
});

test('kv import --replace deletes nothing for an empty prefix or a values file that is cut short', async () => {
  await withPages(async (app) => {
    await run(app, 'kv put a 1');
    const path = await fileWith({ 'b/1': 1 });
    await expect(run(app, ['kv', 'import', '--replace', path, ''])).rejects.toThrow(
      'the prefix is empty',
    );
    const fields = '{"live":[],"deleted":[]}\t{"b":{"t":1,"v":1}}';
    const save = `${crc32(fields)}\t${fields}\n`;
    const header = '{"format":"ml-values","version":2,"label":""}\n';
    await writeFile(path, header + save + save.slice(0, 20));
    await expect(run(app, ['kv', 'import', '--replace', path])).rejects.toThrow('is cut short');
    await run(app, ['kv', 'import', path]);
    expect(await exported(app)).toEqual({ a: 1, b: 1 });
  });
});

test('kv import --replace uses the room of the values that it deletes', async () => {
  const many = (prefix) =>
    Object.fromEntries(Array.from({ length: 70 }, (_, n) => [prefix + n, 'x'.repeat(60_000)]));
  await withPages(async (app) => {
    await run(app, ['kv', 'import', await fileWith(many('a'))]);
    const path = await fileWith(many('b'));
    await expect(run(app, ['kv', 'import', path])).rejects.toThrow('Nothing was written');
    await run(app, ['kv', 'import', path, '--replace']);
    expect(new Set(Object.keys(await exported(app)))).toEqual(new Set(Object.keys(many('b'))));
  });
});

test('with waitForReplicas, another node has each kind of write when it is answered', async () => {
  await withPages(async (app, cluster) => {
    const other = pagesOf(cluster.members[1], cluster);
    const send = (method, path, payload?) =>
      cluster.during(
        app.inject({
          method,
          url: `/api/v1/${path}waitForReplicas=true`,
          payload,
          headers: { host },
        }),
      );
    const status = async (path) =>
      (await other.inject({ url: `/api/v1/${path}`, headers: { host } })).statusCode;
    // The first write starts a gossip round, and those right after it have to wait for the next.
    for (const [route, ttl] of [
      ['kv', ''],
      ['ephemeral', 'ttl=1h&'],
    ]) {
      for (const [method, path, body, key, expected] of [
        ['PUT', `${route}/a?${ttl}`, '1', 'a', 200],
        ['POST', `${route}?${ttl}`, '[{"key":"b","value":1}]', 'b', 200],
        ['DELETE', `${route}/a?`, undefined, 'a', 404],
        ['POST', `${route}-deletions?`, '["b"]', 'b', 404],
      ]) {
        expect((await send(method, path, body)).statusCode).toBe(200);
        expect(await status(`${route}/${key}`)).toBe(expected);
      }
    }
    const { text } = await cluster.during(run(app, 'kv put --wait-for-replicas c 1'));
    expect([text, await status('kv/c')]).toEqual(['Written at all members: c\n', 200]);
    const [one, two] = cluster.members.map(({ member }) => member.kv.memberlist.self.address.host);
    cluster.network.partition([one], [two]);
    expect((await send('PUT', 'kv/d?', '1')).statusCode).toBe(504);
  });
});
