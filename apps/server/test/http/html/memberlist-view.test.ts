import type { HistoryMessage, KvStatus } from '@ml/kv/internal';
import { expect, test } from 'vitest';
import { memberlistView } from '../../../src/http/html/memberlist-view.ts';

const status: KvStatus = {
  nowUnixMs: 1_003_000,
  name: 'a',
  state: { type: 'running' },
  isolated: false,
  healthScore: 0,
  members: [],
  store: [],
  queued: { local: 0, gossip: 0, bytes: 0 },
  messageHistoryBufferBytes: 0,
  receivedMessages: [],
  sentMessages: [],
};

const message = (id: number): HistoryMessage => ({
  id,
  unixMs: 1_000_000,
  pair: {
    key: `key-${id}`,
    codec: 'ringDesc',
    value: new Uint8Array(),
    deleted: false,
    updateTimeMillis: undefined,
  },
  sizeBytes: 10,
  version: 0,
  changes: ['<i>'],
});

test('a node that sees no other member says so', () => {
  expect(memberlistView(status).text).not.toContain('role="alert"');
  expect(memberlistView({ ...status, isolated: true }).text).toContain('sees no other member');
});

test('without messages the page says how to keep them', () => {
  expect(memberlistView(status).text).toContain('-memberlist.message-history-buffer-bytes');
});

test('only the newest messages are listed, and the page says so', () => {
  const receivedMessages = Array.from({ length: 250 }, (_, index) => message(index));
  const { text } = memberlistView({ ...status, messageHistoryBufferBytes: 1, receivedMessages });
  expect(text).toContain('the last 100 of 250');
  expect(text).not.toContain('key-149');
  expect(text.indexOf('key-249')).toBeLessThan(text.indexOf('key-150'));
});

test('text from members is escaped', () => {
  const { text } = memberlistView({
    ...status,
    messageHistoryBufferBytes: 1,
    sentMessages: [message(1)],
  });
  expect(text).toContain('&#60;i&#62;');
  expect(text).not.toContain('<i>');
});

test('keys are encoded in links', () => {
  const key = {
    key: 'a&b/"c',
    codecId: 'x',
    version: 1,
    sizeBytes: 1,
    deleted: false,
    updateUnixMs: undefined,
    changedUnixMs: undefined,
  };
  const { text } = memberlistView({ ...status, store: [key] });
  expect(text).toContain('?downloadKey=a%26b%2F%22c"');
});
