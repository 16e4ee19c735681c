import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { CodecError, jsonLww, LwwMap } from '../../src/index.ts';
import { utf8 } from '../support/bytes.ts';
import { RESPELLED_VALUES } from '../support/respelled-values.ts';

const NOW = 1_700_000_000_000;
const AT = { localCas: true, nowUnixMs: NOW };
const codec = jsonLww('numbers', z.number());

describe('a last-writer-wins map', () => {
  test('returns values that were set, but not deleted ones', () => {
    const map = new LwwMap<number>().set('a', 1, NOW).set('b', 2, NOW).delete('a');
    expect(map.get('a')).toBeUndefined();
    expect(map.entries()).toEqual([['b', 2]]);
  });

  test('a local write replaces a value written by a clock that is ahead', () => {
    const theirs = new LwwMap<number>().set('a', 1, NOW + 60_000);
    const next = theirs.set('a', 2, NOW);
    expect(theirs.merge(next, AT).value.get('a')).toBe(2);
    expect(next.merge(theirs, AT).value.get('a')).toBe(2);
  });

  test('a local deletion wins over a value written by a clock that is ahead', () => {
    const theirs = new LwwMap<number>().set('a', 1, NOW + 60_000);
    const { change } = theirs.merge(theirs.delete('a'), AT);
    expect(change?.items.get('a')).toEqual({ type: 'tombstone', updatedUnixMs: NOW + 60_001 });
  });

  test('a name can be set again at once after its deletion', () => {
    const theirs = new LwwMap<number>().set('a', 1, NOW + 60_000);
    const deleted = theirs.merge(theirs.delete('a'), AT).value;
    const visible = deleted.removeTombstones(undefined).value;
    expect(deleted.merge(visible.set('a', 2, NOW), AT).value.get('a')).toBe(2);
  });

  test('is the same after encoding and decoding', async () => {
    const item = fc.oneof(
      fc.record({ type: fc.constant('value' as const), value: fc.nat(), updatedUnixMs: fc.nat() }),
      fc.record({ type: fc.constant('tombstone' as const), updatedUnixMs: fc.nat() }),
    );
    const name = fc.oneof(fc.string(), fc.constant('__proto__'));
    await fc.assert(
      fc.property(fc.array(fc.tuple(name, item)), (entries) => {
        const map = new LwwMap(new Map(entries));
        expect(new Map(codec.decode(codec.encode(map)).items)).toEqual(new Map(map.items));
      }),
    );
  });

  test.each(['{"t":1,"v":"text"}', '1', '{"t":-1,"v":1}', '{"t":1,"d":false}'])(
    'loses only the item that is not valid (%s)',
    (item) => {
      const skipped: unknown[] = [];
      const bytes = utf8(`{"bad":${item},"good":{"t":1,"v":2},"worse":{}}`);
      const map = codec.decode(bytes, undefined, (count) => skipped.push(count));
      expect(map.delete('bad').entries()).toEqual([['good', 2]]);
      expect(skipped).toEqual([2]);
    },
  );

  test('accepts any value without a schema', () => {
    expect(jsonLww('any').decode(utf8('{"a":{"t":1,"v":"text"}}')).get('a')).toBe('text');
  });

  test.each(RESPELLED_VALUES)(
    'has the same digest at the writer of $name and at a peer',
    ({ value, decoded }) => {
      const any = jsonLww('any');
      const written = any.normalize(new LwwMap().set('a', value, NOW));
      const received = any.decode(any.encode(written));
      expect(any.canonical(received)).toEqual(any.canonical(written));
      expect([written.get('a'), received.get('a')]).toEqual([decoded, decoded]);
    },
  );

  test.each(['', '[]', '\u0000'])('is refused when the bytes are not valid (%s)', (text) => {
    expect(() => codec.decode(utf8(text))).toThrow(CodecError);
  });

  test('is refused when it is too large, in both directions', () => {
    const small = jsonLww('small', z.string(), { maxValueBytes: 30 });
    const map = new LwwMap<string>().set('a', 'x'.repeat(30), NOW);
    expect(() => small.encode(map)).toThrow(CodecError);
    expect(() => small.decode(jsonLww('any').encode(map))).toThrow(CodecError);
  });
});
