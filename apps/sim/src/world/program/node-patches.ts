// Node's own classes exist once, whatever the number of realms. What a program changes in them, as tracing libraries do, is
// therefore taken out when its process stops running, and put back when it runs again.
import { EventEmitter } from 'node:events';
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from 'node:stream';
import { inspect } from 'node:util';
import { realm } from './node-realm.ts';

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
  patched: PropertyDescriptor | undefined;
}

const originals = new Map<object, Original>();
const getterOf = Reflect.get(Object.prototype, '__lookupGetter__');
/** By the `Object.prototype` of a process's realm. */
const authors = new WeakMap<object, Patches>();

/** The defaults that Node keeps in variables, where no comparison of properties would see them. */
const DEFAULTS = {
  defaultMaxListeners: {
    get: () => EventEmitter.defaultMaxListeners,
    set: (value: number) => Object.assign(EventEmitter, { defaultMaxListeners: value }),
  },
  highWaterMark: {
    get: () => getDefaultHighWaterMark(false),
    set: (value: number) => setDefaultHighWaterMark(false, value),
  },
  objectHighWaterMark: {
    get: () => getDefaultHighWaterMark(true),
    set: (value: number) => setDefaultHighWaterMark(true, value),
  },
};
type Default = keyof typeof DEFAULTS;

shareObject(inspect.defaultOptions);
// Shows them as ordinary properties.
shareObject(
  new Proxy(DEFAULTS, {
    get: (all, key: Default) => all[key].get(),
    getOwnPropertyDescriptor: (all, key: Default) => ({
      value: all[key].get(),
      configurable: true,
    }),
    defineProperty(all, key: Default, { value }) {
      all[key].set(value);
      return true;
    },
  }),
);

/** Registers a class that programs get without a copy, with its base classes. Other values are ignored. */
export function share<T>(value: T): T {
  const prototype: unknown = typeof value === 'function' ? value.prototype : undefined;
  if (prototype === undefined || originals.has(Object(value))) return value;
  const isClass = /^[A-Z]/.test(Object(value).name);
  if (!isClass) return value;
  for (const first of [value, prototype]) {
    for (let at = Object(first); !isRoot(at); at = Object.getPrototypeOf(at)) shareObject(at);
  }
  return value;
}

/** Registers one object that programs can reach. */
export function shareObject(target: object): void {
  if (!originals.has(target))
    originals.set(target, remember({ target, keys: [], descriptors: [] }));
}

/** Takes the shared objects as they are now for the original, because the test may have changed them. */
export function acceptChanges(): void {
  for (const original of originals.values()) if (hasChanged(original)) remember(original);
}

/** The changes of one process to shared objects. */
export class Patches {
  #patches: Patch[] = [];
  #onLate: ((key: string) => void) | undefined;

  /** `onLate` hears of each patch of this realm that was found only after other processes may have seen it. */
  belongTo(global: typeof globalThis, onLate: (key: string) => void): void {
    authors.set(global.Object.prototype, this);
    this.#onLate = onLate;
  }

  /**
   * Finds them, while they are applied. It takes about 0.1 ms, which is too long to do after every event.
   * @param isLate whether events have run since, so that a new patch can be of any process
   */
  collect({ isLate }: { readonly isLate: boolean }): void {
    const known = this.#patches.splice(0);
    for (const patch of changes()) {
      const { target, key, original, patched } = patch;
      const made: unknown = patched?.get ?? patched?.value;
      const author = authorOf(made);
      const isNew = !known.some((each) => each.target === target && each.key === key);
      const owner = (isNew && author) || this;
      owner.#patches.push(patch);
      if (owner !== this) define(target, key, original);
      // Node itself defines objects lazily, and changes the stackTraceLimit of its Error.
      const isOfProgram = author !== undefined || (Object(made) !== made && target !== realm.Error);
      if (isNew && isOfProgram && (isLate || owner !== this)) owner.#onLate?.(String(key));
    }
  }

  apply(): void {
    for (const { target, key, patched } of this.#patches) define(target, key, patched);
  }

  revert(): void {
    for (const patch of this.#patches) {
      // The process may have changed its patch in an event after which nobody looked.
      patch.patched = Reflect.getOwnPropertyDescriptor(patch.target, patch.key);
      define(patch.target, patch.key, patch.original);
    }
  }
}

function changes(): readonly Patch[] {
  return [...originals.values()].filter(hasChanged).flatMap(({ target, keys, descriptors }) =>
    [...new Set([...keys, ...Reflect.ownKeys(target)])].flatMap((key) => {
      const original = descriptors[keys.indexOf(key)];
      const patched = Reflect.getOwnPropertyDescriptor(target, key);
      return isSame(original, patched) ? [] : { target, key, original, patched };
    }),
  );
}

/** The patches of the process in whose realm a function or object was made. */
function authorOf(value: unknown): Patches | undefined {
  let root = Object(value);
  while (Object.getPrototypeOf(root) !== null) root = Object.getPrototypeOf(root);
  return authors.get(root);
}

/** The root of a chain is Object.prototype or Function.prototype, which are registered apart. */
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
