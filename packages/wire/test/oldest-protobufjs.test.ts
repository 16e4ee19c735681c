import { afterAll, expect, test, vi } from 'vitest';

// Test files share one module cache, so this file empties it before and after its mocks.
vi.resetModules();
vi.doMock('protobufjs/minimal.js', () => import('protobufjs-7.5/minimal.js'));
afterAll(() => {
  vi.doUnmock('protobufjs/minimal.js');
  vi.doUnmock('protobufjs/package.json');
  vi.resetModules();
});

// The same tests, with the oldest protobufjs that a project's `overrides` may force on us.
await import('./protobuf.test.ts');
const { protobufjs } = await import('../src/protobuf.ts');

test('those tests ran on a protobufjs without the newer methods', () => {
  expect('raw' in protobufjs.Writer.prototype).toBe(false);
});

test.each(['6.11.4', '7.4.0'])('protobufjs %s fails the import', async (version) => {
  vi.resetModules();
  vi.doMock('protobufjs/package.json', () => ({ default: { version } }));
  await expect(import('@ml/wire')).rejects.toThrow(
    `needs protobufjs 7.5.0 or newer, but ${version} is installed`,
  );
});
