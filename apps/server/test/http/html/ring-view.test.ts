import type { InstanceStatus } from '@ml/ring/internal/page';
import { InstanceDesc, Tokens } from '@ml/ring/model';
import { describe, expect, test } from 'vitest';
import { ringView } from '../../../src/http/html/ring-view.ts';

const row = (
  id: string,
  tokens: readonly number[],
  more: Partial<InstanceStatus> = {},
): InstanceStatus => ({
  instance: InstanceDesc.of({
    id,
    addr: '10.0.0.1:4040',
    heartbeatUnixS: 1000,
    tokens: Tokens.of(tokens),
  }),
  state: 'ACTIVE',
  heartbeatAgeMs: 3000,
  ownershipPercent: 50,
  ...more,
});

const view = { name: 'ring', key: 'collectors/ring', nowUnixMs: 1_003_000, showTokens: false };

/** The arcs that the picture shows for each instance. */
function arcs(...rows: readonly InstanceStatus[]): readonly (string | undefined)[] {
  return Array.from(ringView({ ...view, rows }).text.matchAll(/<path d="([^"]*)"/g), ([, d]) => d);
}

describe('the picture of a ring', () => {
  test('gives each token the keys after the token before it', () => {
    // Clockwise from the left over the top to the right, and from there over the bottom.
    expect(arcs(row('a', [2 ** 30]), row('b', [3 * 2 ** 30]))).toEqual([
      'M22.00 100.00A78 78 0 0 1 178.00 100.00',
      'M178.00 100.00A78 78 0 0 1 22.00 100.00',
    ]);
  });

  test('joins neighbouring parts of one owner', () => {
    const other = row('b', [3 * 2 ** 30]);
    const [joined] = arcs(row('a', [1, 2 ** 30, 2 ** 31]), other);
    expect(joined?.match(/M/g)).toHaveLength(1);
    expect(joined).toBe(arcs(row('a', [2 ** 31]), other)[0]);
  });

  test('shows the whole ring of a single token', () => {
    const text = ringView({ ...view, rows: [row('a', [7], { ownershipPercent: 100 })] }).text;
    expect(text).toContain('a: 100%');
    expect(text.match(/A78 78/g)).toHaveLength(2);
  });

  test('has the colour of trouble for unhealthy instances only', () => {
    const rows = [row('a', [1]), row('b', [2], { state: 'UNHEALTHY' })];
    const colours = Array.from(
      ringView({ ...view, rows }).text.matchAll(/fill="([^"]*)"\/>/g),
      ([, fill]) => fill === 'var(--bad)',
    );
    expect(colours).toEqual([false, true]);
  });
});

describe('the ring page', () => {
  test('escapes text from instances', () => {
    const text = ringView({ ...view, rows: [row('<b onx="1">', [1])] }).text;
    expect(text).not.toContain('<b onx');
    expect(text).toContain('&#60;b onx=&#34;1&#34;&#62;');
  });

  test('shows the age of heartbeats, and states as words', () => {
    const text = ringView({ ...view, rows: [row('a', [1], { state: 'UNHEALTHY' })] }).text;
    expect(text).toContain('3s ago');
    expect(text).toContain('<span class="state bad">UNHEALTHY</span>');
  });

  test('lists tokens only when asked', () => {
    const rows = [row('a', [123456789])];
    expect(ringView({ ...view, rows }).text).not.toContain('123456789');
    expect(ringView({ ...view, rows, showTokens: true }).text).toContain('123456789');
  });

  test('says that a ring is empty', () => {
    expect(ringView({ ...view, rows: [] }).text).toContain('The ring is empty');
  });

  test('has no style attributes, which its security policy forbids', () => {
    expect(ringView({ ...view, rows: [row('a', [1])] }).text).not.toMatch(/\sstyle=/);
  });
});

test('the page of a ring says what a crash means for its keys', () => {
  const afterCrash = 'Each key has one owner.';
  expect(ringView({ ...view, rows: [], afterCrash }).text).toContain(afterCrash);
  expect(ringView({ ...view, rows: [] }).text).not.toContain('-ring.lifecycler');
});
