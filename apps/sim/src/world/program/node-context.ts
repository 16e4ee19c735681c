import { types } from 'node:util';
import { constants, createContext, Script } from 'node:vm';
import { share, shareObject } from './node-patches.ts';
import { realm } from './node-realm.ts';

/** The global object of a realm. */
export type Global = typeof globalThis;

/** Built-in classes whose instances cross between a process, Node's modules and the test. */
const CROSSING = [
  ...['Object', 'Function', 'Array', 'Promise', 'Date', 'RegExp', 'Map', 'Set', 'WeakMap'],
  ...['WeakSet', 'Error', 'AggregateError', 'EvalError', 'RangeError', 'ReferenceError'],
  ...['SyntaxError', 'TypeError', 'URIError'],
];
/** All realms use Node's binary types, because `Buffer` extends them. */
const BINARY = /^(\w+\d(Clamped)?Array|(Shared)?ArrayBuffer|DataView|WebAssembly)$/;

/** The class name of each realm's built-in prototypes. */
const classNames = new WeakMap<object, string>();

/**
 * Makes `instanceof` and the usual test for a plain object accept values of other realms. On real Node there is one realm,
 * so an error from `node:fs` is an `Error`, and `request.headers` is a plain object.
 */
const ACCEPT_OTHER_REALMS = new Script(
  `(function (names, classNames, main) {
    'use strict';
    const { getPrototypeOf, defineProperty } = Object;
    const ordinary = Function.prototype[Symbol.hasInstance];
    for (const name of names) {
      const { prototype } = globalThis[name];
      defineProperty(globalThis[name], Symbol.hasInstance, { configurable: true, writable: true, value(value) {
        if (ordinary.call(this, value)) return true;
        if (this.prototype !== prototype || Object(value) !== value) return false;
        for (let at = getPrototypeOf(value); at !== null; at = getPrototypeOf(at)) {
          if (classNames.get(at) === name) return true;
        }
        return false;
      } });
    }
    const [object, array] = [Object.prototype, Array.prototype];
    Object.getPrototypeOf = { getPrototypeOf(value) {
      const found = getPrototypeOf(value);
      if (found === object || found === null) return found;
      const name = classNames.get(found);
      return name === 'Object' ? object : name === 'Array' ? array : found;
    } }.getPrototypeOf;
    // Node's modules and test runners ask whether an error is an instance of their own Error.
    Object.setPrototypeOf(Error.prototype, main.Error.prototype);
    for (const name of ['dispose', 'asyncDispose']) {
      if (!(name in Symbol)) defineProperty(Symbol, name, { value: main.Symbol[name] });
    }
  })`,
  { filename: 'simulated-realm' },
);

register(realm);
// Each object that Node creates for a program, such as `request.headers`, leads to these.
for (const name of CROSSING) shareObject(Reflect.get(realm, name).prototype);

/** A new realm: its own global object and built-in prototypes, and the named globals of Node, such as `URL`. */
export function createRealm(nodeGlobals: readonly string[]): Global {
  // Without interceptors, reading a global is as fast as in the main realm.
  const global = createContext(constants.DONT_CONTEXTIFY) as Global;
  register(global);
  ACCEPT_OTHER_REALMS.runInContext(global)(CROSSING, classNames, realm);
  const binary = Object.getOwnPropertyNames(global).filter((name) => BINARY.test(name));
  for (const name of binary) setGlobals(global, { [name]: share(Reflect.get(realm, name)) });
  for (const name of nodeGlobals.filter((each) => each in realm)) {
    lazyGlobal(global, name, () => share(Reflect.get(realm, name)));
  }
  setGlobals(global, { global });
  return global;
}

/** Defines globals as Node does: a program can replace them. */
export function setGlobals(global: Global, values: object): void {
  for (const [name, value] of Object.entries(values)) {
    Object.defineProperty(global, name, { value, writable: true, configurable: true });
  }
}

/** Defines a global that is created when it is first read. */
function lazyGlobal(global: Global, name: string, create: () => unknown): void {
  const set = (value: unknown): unknown => {
    setGlobals(global, { [name]: value });
    return value;
  };
  Object.defineProperty(global, name, { configurable: true, get: () => set(create()), set });
}

/** Gives plain data the prototypes of a realm, in place, so that a strict comparison with that realm's literals holds. */
export function moveToRealm<T>(value: T, global: Global): T {
  if (typeof value !== 'object' || value === null) return value;
  const reached = new Set<object>([value]);
  for (const each of reached) {
    const prototype = types.isProxy(each) ? null : Object.getPrototypeOf(each);
    const name = classNames.get(prototype);
    if (name === undefined) continue;
    Reflect.setPrototypeOf(each, Reflect.get(global, name).prototype);
    const entries = types.isMap(each) || types.isSet(each) ? [...each.entries()].flat() : [];
    const fields = Object.values(Object.getOwnPropertyDescriptors(each)).map(({ value }) => value);
    for (const item of [...fields, ...entries]) {
      if (typeof item === 'object' && item !== null) reached.add(item);
    }
  }
  return value;
}

function register(global: Global): void {
  for (const name of CROSSING) classNames.set(Reflect.get(global, name).prototype, name);
}
