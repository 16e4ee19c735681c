import { expect, test, vi } from 'vitest';

vi.mock('protobufjs/minimal.js', () => import('protobufjs-7.5/minimal.js'));

// The same tests, with the oldest protobufjs that a project's `overrides` may force on us.
await import('./protobuf.test.ts');

test.each(['6.11.4', '7.4.0'])('protobufjs %s fails the import', async (version) => {
  vi.resetModules();
  vi.doMock('protobufjs/package.json', () => ({ default: { version } }));
  await expect(import('@ml/wire')).rejects.toThrow(
    `needs protobufjs 7.5.0 or newer, but ${version} is installed`,
  );
});
