import { expect, test, vi } from 'vitest';
import { followValues, values, writeValue } from '../../web/data/values.ts';

const stream = vi.hoisted(() => ({}));
vi.mock('../../web/address.ts', () => ({ address: { value: { path: ['values'] } } }));
vi.mock('../../web/data/stream.ts', () => ({
  readStream: (_, handlers) => Object.assign(stream, handlers),
}));
vi.mock('../../web/data/api.ts', () => ({
  adminToken: { value: '' },
  urlOf: (path) => path,
  change: async ({ body }) => ({ value: JSON.parse(body) }),
}));

test('a save counts as replaced only once the stream reports a later version, however long it lags', async () => {
  vi.useFakeTimers();
  vi.stubGlobal('window', globalThis);
  const after = (value?: number) => {
    if (value !== undefined) stream.put(JSON.stringify({ key: 'k', value }));
    vi.advanceTimersByTime(3000);
    return [values.texts.value.get('k'), values.replaced.value.length];
  };
  followValues();
  stream.open();
  stream.put('{"key":"k","value":1}');
  stream.synced();
  await writeValue({ key: 'k', json: '2', replaces: '1' }, '');
  await writeValue({ key: 'k', json: '3', replaces: '2' }, '');
  expect([after(), after(2), after(3)]).toEqual(Array(3).fill(['3', 0]));
  expect(after(1)).toEqual(['1', 1]);
  vi.useRealTimers();
  vi.unstubAllGlobals();
});
