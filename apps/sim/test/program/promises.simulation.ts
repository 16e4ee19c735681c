import { test } from 'vitest';
import { search } from '../../src/test/index.ts';
import { PROMISES } from './promises.ts';

/** `PROGRAM_SEEDS=100` searches that many seeds, from 1. By default each promise gets the seed that broke a release. */
const seeds = Number(process.env['PROGRAM_SEEDS'] ?? 0);
const folder = new URL('programs/', import.meta.url);

test.each(Object.entries(PROMISES))(
  '%s',
  async (_, { options, brokenBy, property }) => {
    const range = seeds > 0 ? { seeds } : { seeds: 2, firstSeed: brokenBy };
    await search({ ...options, ...range }, property(folder));
  },
  600_000 + seeds * 30_000,
);
