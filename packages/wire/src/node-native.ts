// Native routines of Node, Bun and Deno. They are looked up, not imported, so that the package also loads in a browser.

interface Zlib {
  readonly crc32?: (bytes: Uint8Array) => number;
}

interface Platform {
  readonly Buffer?: { readonly compare: (a: Uint8Array, b: Uint8Array) => number };
  readonly process?: { readonly getBuiltinModule?: (id: 'node:zlib') => Zlib };
}

// The console compiles this file without Node's types.
const platform = globalThis as Platform;

/** Below this length, a loop in JavaScript is faster than a native call. */
export const NATIVE_FROM_BYTES = 128;

/** `memcmp`, if the platform has it. */
export const nativeCompare: ((a: Uint8Array, b: Uint8Array) => number) | undefined =
  platform.Buffer?.compare;

let zlib: Zlib | undefined;

/** The CRC-32 of zlib, if the platform has it. The first call loads that module. */
export function nativeCrc32(bytes: Uint8Array): number | undefined {
  zlib ??= platform.process?.getBuiltinModule?.('node:zlib') ?? {};
  return zlib.crc32?.(bytes);
}
