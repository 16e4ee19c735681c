import { resolveConfig } from '@ml/config/internal';
import { expect, test } from 'vitest';
import { serverSection } from '../src/config/server-config.ts';
import { ringNamed } from '../src/watch/rings.ts';

test('a ring is found by its name before another is found by its key', () => {
  const { ring: flags } = resolveConfig(serverSection, {});
  const rings = [
    { name: 'ingester', key: 'collectors/ring' },
    { name: 'ring', key: 'ring' },
  ];
  expect(ringNamed(rings, flags, 'ring')).toBe(rings[1]);
  expect(ringNamed(rings, flags, 'collectors/ring')).toBe(rings[0]);
  expect(ringNamed(rings.slice(0, 1), flags, 'ring')).toBe(rings[0]);
});
