import {
  appendFile,
  chmod,
  lstat,
  mkdtemp,
  open as openFile,
  readdir,
  readFile,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { joinKv, valuesFile } from '../../src/node.ts';
import { SaveConflictError } from '../../src/values/file-format.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ml-values-'));
});
afterEach(() => rm(folder, { recursive: true }));

const open = (path: string) => joinKv({ host: '127.0.0.1', port: 0, log: false, valuesFile: path });

// On Windows, a link to a file needs a privilege.
const testWithLinks = test.skipIf(process.platform === 'win32');

testWithLinks('the folder is created, and a symbolic link stays one', async () => {
  const [path, link] = [join(folder, 'a b/values'), join(folder, 'link')];
  for (const name of [path, link]) {
    const kv = await open(name);
    await kv.values().set(name === path ? 'first' : 'second', 1);
    await kv.close();
    if (name === path) await symlink(path, link);
  }
  expect((await lstat(link)).isSymbolicLink()).toBe(true);
  expect(await readFile(path, 'utf8')).toMatch(/first.*second/);
});

test('a path that cannot hold a file fails the start', async () => {
  await writeFile(join(folder, 'file'), '');
  for (const path of [folder, join(folder, 'file/values'), join(folder, 'x'.repeat(250))])
    await expect(open(path)).rejects.toHaveProperty('code', 'ML_KV_VALUES_FILE');
});

test('a folder that is removed while the member runs is created again', async () => {
  const path = join(folder, 'data/values');
  const kv = await open(path);
  await rm(join(folder, 'data'), { recursive: true });
  await kv.values().set('later', 1);
  await kv.close();
  expect(await readFile(path, 'utf8')).toContain('later');
});

testWithLinks(
  'dangling links are followed, the start creates no file, and a save keeps the mode',
  async () => {
    await symlink('volume/data', join(folder, 'data'));
    await symlink('data/values', join(folder, 'link'));
    await using kv = await open(join(folder, 'link'));
    expect(await readdir(join(folder, 'volume/data'))).toEqual([]);
    const path = join(folder, 'volume/data/values');
    await kv.values().set('k', 1, { durable: true });
    expect((await lstat(path)).mode & 0o777).toBe(0o600);
    await chmod(path, 0o664);
    await kv.values().set('k', 2, { durable: true });
    expect((await lstat(path)).mode & 0o777).toBe(0o664);
  },
);

test('members that save into one file at the same moment lose no write', async () => {
  const path = join(folder, 'values');
  const members = await Promise.all([1, 2, 3, 4].map(() => open(path)));
  for (const [at, kv] of members.entries()) await kv.values().set(`${at}`, true);
  await Promise.all(members.map((kv) => kv.close()));
  await using next = await open(path);
  expect(await next.values().list()).toHaveLength(4);
});

test('an empty path is refused, instead of meaning the working directory', () => {
  expect(() => valuesFile('')).toThrow('the path of the values file is empty');
});

describe.skipIf(process.platform === 'win32')("another user's file in a sticky folder", () => {
  let path: string;
  beforeEach(async () => {
    path = join(folder, 'values');
    await writeFile(path, '');
    await chmod(folder, 0o1700);
    const stranger = process.geteuid() + 1;
    const user = vi.spyOn(process, 'geteuid').mockReturnValue(stranger);
    return () => user.mockRestore();
  });

  test('is refused, because no rename can replace it', async () => {
    await expect(open(path)).rejects.toThrow('mount that folder instead of the file');
  });
});

test('a write keeps what another process has saved since the last read', async () => {
  const path = join(folder, 'values');
  const file = valuesFile(path);
  await file.read();
  await writeFile(path, 'theirs');
  await expect(file.write('ours')).rejects.toThrow(SaveConflictError);
  expect([await file.read(), await readdir(folder)]).toEqual(['theirs', ['values']]);
});

test('the bytes of a torn save are kept beside the file', async () => {
  const path = join(folder, 'values');
  const kv = await open(path);
  await kv.values().set('k', 1);
  await kv.close();
  const torn = Buffer.from('123\t{"ä').subarray(0, -1);
  await appendFile(path, torn);
  for (let start = 0; start < 2; start++) await (await open(path)).close();
  expect(await readFile(`${path}.torn`)).toEqual(Buffer.concat([torn, Buffer.from('\n')]));
});

test('writes succeed where a folder cannot be synced', async () => {
  const handle = await openFile(process.execPath);
  const prototype = Object.getPrototypeOf(handle);
  await handle.close();
  const { sync } = prototype;
  using _sync = vi.spyOn(prototype, 'sync').mockImplementation(async function () {
    if ((await this.stat()).isDirectory()) throw Object.assign(new Error(), { code: 'EINVAL' });
    await sync.call(this);
  });
  await using kv = await open(join(folder, 'values'));
  await kv.values().set('k', 1, { durable: true });
  expect(await readFile(join(folder, 'values'), 'utf8')).toContain('"k"');
});
