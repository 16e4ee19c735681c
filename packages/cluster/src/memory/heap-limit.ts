const MIB = 1024 * 1024;
/** Without flags, V8 gives the old generation half of the memory, and at least this. */
const MIN_DEFAULT_BYTES = 256 * MIB;
/** What a process needs beside its heap: code, stacks and buffers. */
const NATIVE_BYTES = 96 * MIB;

/** What a process can find out about its heap. V8 does not report the limit of the old generation. */
export interface HeapFacts {
  /** V8's `heap_size_limit`: of both generations. */
  readonly totalBytes: number;
  /** `NODE_OPTIONS`, and then the command line. */
  readonly flags: string;
  /** Of the container, or else of the machine. */
  readonly memoryBytes: number;
  readonly nodeMajor: number;
  /** From the `resourceLimits` of a worker thread. */
  readonly workerOldMib?: number | undefined;
}

/** How large the old generation can grow before V8 or the kernel ends the process. */
export function oldGenerationLimit(facts: HeapFacts): number {
  const { totalBytes, memoryBytes } = facts;
  const oldBytes = Math.min(totalBytes, configuredBytes(facts) || defaultBytes(facts));
  // In a container of 256 MiB, V8's default alone is all the memory.
  const containedBytes = memoryBytes - NATIVE_BYTES - (totalBytes - oldBytes);
  return Math.floor(Math.min(oldBytes, Math.max(containedBytes, memoryBytes / 4)));
}

/** 0 or NaN unless something sets it. */
function configuredBytes({ totalBytes, flags, memoryBytes, workerOldMib = 0 }: HeapFacts): number {
  const flag = (name: string): number => {
    const pattern = new RegExp(`--max-${name}[= ]+"?([\\d.]+)`, 'g');
    return Number([...flags.replaceAll('_', '-').matchAll(pattern)].at(-1)?.[1]);
  };
  // The young generation is three semi-spaces, each a power of two.
  const youngMib = 3 * 2 ** Math.ceil(Math.log2(flag('semi-space-size') || Number.NaN));
  return (
    (flag('old-space-size-percentage') / 100) * memoryBytes ||
    (flag('old-space-size') || workerOldMib) * MIB ||
    Math.max(0, totalBytes - youngMib * MIB)
  );
}

function defaultBytes({ totalBytes, memoryBytes, nodeMajor }: HeapFacts): number {
  const maxYoungBytes = (nodeMajor >= 23 ? 192 : 48) * MIB;
  const halfBytes = Math.max(MIN_DEFAULT_BYTES, memoryBytes / 2);
  if (halfBytes < totalBytes && totalBytes - halfBytes <= maxYoungBytes) return halfBytes;
  return Math.max(totalBytes - maxYoungBytes, totalBytes / 2);
}
