import { expect, onTestFinished, test, vi } from 'vitest';

test('ten different streams take turns on four connections, which close with their readers', async () => {
  const open = new Set<string>();
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  vi.stubGlobal(
    'EventSource',
    class extends EventTarget {
      close: () => void;
      constructor(url: string) {
        super();
        open.add(url);
        this.close = () => open.delete(url);
      }
    },
  );
  const { addReader } = await import('../../web/data/stream-hub.ts');
  const readers = Array.from({ length: 10 }, () => ({ close: () => {} }));
  for (const [at, reader] of readers.entries()) addReader({ url: `${at}`, types: [] }, reader);
  const served = new Set<string>();
  for (let second = 0; second < 4; second++) {
    vi.advanceTimersByTime(1000);
    expect(open.size).toBe(4);
    for (const url of open) served.add(url);
  }
  expect(served.size).toBe(10);
  for (const reader of readers) reader.onmessage();
  vi.advanceTimersByTime(1000);
  expect(open.size).toBe(0);
});
