import process from 'node:process';
import { isRecord } from '@ml/runtime';
import type { MemorySettings } from './budget.ts';

const MIB = 1024 * 1024;
/** The rest is for the program, and for the garbage collector to work in. */
const HEAP_SHARE = 0.6;
/** V8's limit includes the young generation, where nothing stays. */
const YOUNG_BYTES = 48 * MIB;
/** For a runtime without a heap limit. */
const UNLIMITED_HEAP_BYTES = 4096 * MIB;

/** Fills in `maxBytes`. A value that is no object is left for the check of the option. */
export function withDefaultBudget(given: Partial<MemorySettings> = {}): Partial<MemorySettings> {
  if (!isRecord(given as unknown)) return given;
  return { ...given, maxBytes: given.maxBytes ?? Math.floor(HEAP_SHARE * oldSpaceBytes()) };
}

function oldSpaceBytes(): number {
  // Bun reports a limit that follows its use.
  const v8 = process.versions['bun'] ? undefined : process.getBuiltinModule?.('node:v8');
  if (v8 === undefined) return UNLIMITED_HEAP_BYTES;
  const { heap_size_limit: limit } = v8.getHeapStatistics();
  const flags = `${process.env['NODE_OPTIONS']} ${process.execArgv.join(' ')}`;
  const flagMib = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return Math.min(Math.max(limit - YOUNG_BYTES, limit / 2), Number(flagMib) * MIB || limit);
}
