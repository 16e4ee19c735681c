import { expect, test } from 'vitest';
import { Backoff, Mailbox, seededRandom } from '../src/index.ts';
import * as config from '../src/legacy/config.ts';
import { crc32, fnv1, fnv1a } from '../src/legacy/hash.ts';
import { snappyDecode } from '../src/legacy/snappy.ts';

test('a mount applies its prefix and defaults; a secret without a flag stays hidden', () => {
  const database = config.section({
    share: config.option(config.float(), { flag: 'share', default: 0.5, help: '' }),
    password: config.option(config.secret(), { flag: false, default: '', help: '' }),
  });
  const root = config.section({
    a: config.mount(database, { prefix: 'a.', yaml: 'a' }),
    b: config.mount(database, { prefix: 'b.', yaml: 'b', defaults: { share: 0.25 } }),
  });
  const loaded = config.loadConfig(root, { argv: ['-a.share=1.5'], yaml: 'b: {password: pear}' });
  expect(loaded).toEqual({ a: { share: 1.5, password: '' }, b: { share: 0.25, password: 'pear' } });
  expect(config.renderYaml(root, loaded)).not.toContain('pear');
  expect(config.renderHelp(root, { all: true }).match(/-\S*/g)).toEqual(['-a.share', '-b.share']);
  expect(config.jsonSchema(root)).toHaveProperty('properties.b.properties.share.default', 0.25);
});

test.each([crc32, fnv1, fnv1a])('%o continues from an earlier hash', (hash) => {
  expect(hash(Uint8Array.of(3), hash(Uint8Array.of(1, 2)))).toBe(hash(Uint8Array.of(1, 2, 3)));
});

test('snappy keeps its old error code', () => {
  expect(() => snappyDecode(Uint8Array.of(9), { maxBytes: 99 })).toThrow(
    expect.objectContaining({ code: 'ML_SNAPPY' }),
  );
});

test('a backoff doubles its range up to the maximum', () => {
  const backoff = new Backoff({ minMs: 128, maxMs: 1024, maxRetries: 4 }, seededRandom(1));
  expect(Array.from({ length: 4 }, () => Math.floor(Math.log2(backoff.nextDelayMs())))).toEqual([
    7, 8, 9, 9,
  ]);
  expect(backoff.ongoing).toBe(false);
});

test('a failed mailbox delivers its items, then throws', async () => {
  const mailbox = new Mailbox({ capacity: 1 });
  mailbox.push('kept');
  mailbox.fail(new RangeError('broken'));
  const reader = mailbox.values();
  expect((await reader.next()).value).toBe('kept');
  await expect(reader.next()).rejects.toThrow('broken');
});
