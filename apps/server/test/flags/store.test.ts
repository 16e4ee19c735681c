import { readFileSync } from 'node:fs';
import { loadConfig } from '@ml/config';
import { defaultsOf, describeOptions, resolveConfig } from '@ml/config/internal';
import { gossipPresets } from '@ml/gossip';
import { allKvDefaults } from '@ml/kv/internal';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { memberlistKvOptions, memberlistKvSection } from '../../src/config/flags/store.ts';

const { flags } = z
  .object({
    flags: z.array(
      z.object({
        flag: z.string(),
        yaml: z.string(),
        type: z.string(),
        default: z.string(),
        category: z.string(),
      }),
    ),
  })
  .parse(JSON.parse(readFileSync(new URL('./vectors/store.json', import.meta.url), 'utf8')));

describe('the options of a gossiped store', () => {
  test('have the same flags, YAML keys, types, defaults and categories as in dskit', () => {
    const ours = describeOptions(memberlistKvSection).map((option) => ({
      flag: option.flag,
      yaml: `memberlist.${option.yamlPath}`,
      type: option.type,
      default: option.default.replace('<hostname>', ''),
      category: option.category,
    }));
    expect(ours).toEqual(flags);
  });

  test('all have a different help text', () => {
    const helps = describeOptions(memberlistKvSection).map(({ help }) => help);
    expect(new Set(helps).size).toBe(flags.length);
    for (const help of helps) expect(help).toMatch(/^[A-Z].*\.$/);
  });

  test('have the same defaults as createMemberlistKv', () => {
    const options = memberlistKvOptions(defaultsOf(memberlistKvSection), 'a');
    expect({ ...allKvDefaults, ...options }).toEqual({
      ...allKvDefaults,
      name: 'a',
      // As dskit declares the flag. A server on which it is not set replaces that with the library's default.
      gossip: { ...gossipPresets.dskit, compressionAlgorithm: 'lzw' },
    });
  });

  test('join members from YAML and from flags are added up', () => {
    const config = loadConfig(memberlistKvSection, {
      argv: ['-memberlist.join=c:1', '-memberlist.join', 'd:2'],
      yaml: 'join_members: [a, b]',
    });
    expect(config.joinMembers).toEqual(['a', 'b', 'c:1', 'd:2']);
  });

  test.each([{ watchPrefixBufferSize: 0 }, { retransmitFactor: 0 }, { gossipIntervalMs: -1 }])(
    'refuse invalid values (%o)',
    (given) => {
      expect(() => resolveConfig(memberlistKvSection, given)).toThrow();
    },
  );
});
