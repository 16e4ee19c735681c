// Node's own classes exist once, whatever the number of realms. What a program changes in them, as tracing libraries do, is
// therefore taken out when its process stops running, and put back when it runs again.

/** The own properties of a shared object, without the changes of any process. */
interface Original {
  readonly target: object;
  keys: readonly (string | symbol)[];
  descriptors: readonly PropertyDescriptor[];
}

/** A property that a process has set, or deleted if `patched` is undefined. */
interface Patch {
  readonly target: object;
  readonly key: string | symbol;
  readonly original: PropertyDescriptor | undefined;
  readonly patched: PropertyDescriptor | undefined;
}

const originals = new Map<object, Original>();
const getterOf = Reflect.get(Object.prototype, '__lookupGetter__');

/** Registers a class that programs get without a copy, with its base classes. Other values are ignored. */
export function share<T>(value: T): T {
  const prototype: unknown = typeof value === 'function' ? value.prototype : undefined;
  if (prototype === undefined || originals.has(Object(value))) return value;
  const isClass = /^[A-Z]/.test(Object(value).name);
  if (!isClass) return value;
  for (const first of [value, prototype]) {
    // The root of a chain is Object.prototype or Function.prototype, of which each realm has its own.
    for (let at = Object(first); !isRoot(at); at = Object.getPrototypeOf(at)) {
      if (!originals.has(at))
        originals.set(at, remember({ target: at, keys: [], descriptors: [] }));
    }
  }
  return value;
}

/** Takes the shared objects as they are now for the original, because the test may have changed them. */
export function acceptChanges(): void {
  for (const original of originals.values()) if (hasChanged(original)) remember(original);
}

/** The changes of one process to shared objects. */
export class Patches {
  #patches: readonly Patch[] = [];

  /** Finds them, while they are applied. It takes about 0.1 ms, which is too long to do after every event. */
  collect(): void {
    const patches: Patch[] = [];
    for (const each of originals.values()) {
      if (!hasChanged(each)) continue;
      const { target, keys, descriptors } = each;
      for (const key of new Set([...keys, ...Reflect.ownKeys(target)])) {
        const original = descriptors[keys.indexOf(key)];
        const patched = Reflect.getOwnPropertyDescriptor(target, key);
        if (!isSame(original, patched)) patches.push({ target, key, original, patched });
      }
    }
    this.#patches = patches;
  }

  apply(): void {
    for (const { target, key, patched } of this.#patches) define(target, key, patched);
  }

  revert(): void {
    for (const { target, key, original } of this.#patches) define(target, key, original);
  }
}

function isRoot(object: object | null): boolean {
  if (object === null || Object.getPrototypeOf(object) === null) return true;
  return typeof object === 'function' && !Object.hasOwn(object, 'prototype');
}

function remember(original: Original): Original {
  const { target } = original;
  original.keys = Reflect.ownKeys(target);
  original.descriptors = original.keys.map((key) =>
    Object(Reflect.getOwnPropertyDescriptor(target, key)),
  );
  return original;
}

/** Avoids creating descriptors, which is several times slower. */
function hasChanged({ target, keys, descriptors }: Original): boolean {
  if (Reflect.ownKeys(target).length !== keys.length) return true;
  return keys.some((key, at) => {
    const { value, get, configurable, writable } = descriptors[at] as PropertyDescriptor; // one for each key
    if (!(configurable || writable)) return false;
    if (getterOf.call(target, key) !== get) return true;
    return get === undefined && !Object.is(Reflect.get(target, key), value);
  });
}

function isSame(a: PropertyDescriptor | undefined, b: PropertyDescriptor | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return Object.is(a.value, b.value) && a.get === b.get && a.set === b.set;
}

function define(target: object, key: string | symbol, as: PropertyDescriptor | undefined): void {
  if (as === undefined) Reflect.deleteProperty(target, key);
  else Reflect.defineProperty(target, key, as);
}
