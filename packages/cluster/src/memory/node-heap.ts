import process from 'node:process';
import type { Heap } from './headroom.ts';

const MIB = 1024 * 1024;
/** V8's limit includes the young generation, where nothing stays. */
const YOUNG_BYTES = 48 * MIB;
/** For a runtime without a heap limit. */
const UNLIMITED: Heap = { limitBytes: 4096 * MIB, used: () => ({ oldBytes: 0, youngBytes: 0 }) };

/** The heap of this process. */
export function nodeHeap(): Heap {
  // Bun reports a limit that follows its use.
  const v8 = process.versions['bun'] ? undefined : process.getBuiltinModule?.('node:v8');
  if (v8 === undefined) return UNLIMITED;
  const { heap_size_limit: limit } = v8.getHeapStatistics();
  const flags = `${process.env['NODE_OPTIONS']} ${process.execArgv.join(' ')}`;
  const flagMib = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  const used: Heap['used'] = () => {
    // Not every version of Deno implements the statistics of spaces.
    if (process.versions['deno'])
      return { oldBytes: v8.getHeapStatistics().used_heap_size, youngBytes: 0 };
    const bytes = { oldBytes: 0, youngBytes: 0 };
    for (const space of v8.getHeapSpaceStatistics())
      bytes[space.space_name.startsWith('new_') ? 'youngBytes' : 'oldBytes'] +=
        space.space_used_size;
    return bytes;
  };
  const oldLimit = Math.max(limit - YOUNG_BYTES, limit / 2);
  return { limitBytes: Math.min(oldLimit, Number(flagMib) * MIB || limit), used };
}
