import { vi } from 'vitest';

/** How many instances of a global class a call creates. */
export function constructionsOf(name: 'Set' | 'Uint8Array', call: () => void): number {
  let count = 0;
  const construct = (target, values) => {
    count += 1;
    return Reflect.construct(target, values);
  };
  vi.stubGlobal(name, new Proxy(globalThis[name], { construct }));
  try {
    call();
  } finally {
    vi.unstubAllGlobals();
  }
  return count;
}
