// A test has no report, so what a report would say becomes a warning of the real process.

import { emitWarning } from 'node:process';

/** Matches the source of a method whose last parameter has a default. `Function.length` does not count that one. */
const HAS_DEFAULT = /^[^)]*=/;

const warned = new Set<string>();

/** Warns once for each `key`. */
export function warnOnce(
  code: 'ML_SIM_REFUSED' | 'ML_SIM_USAGE',
  text: string,
  key: string = text,
): void {
  if (!warned.has(key)) emitWarning(text, { code });
  warned.add(key);
}

/** Makes the methods of a simulation warn of arguments that they do not take. */
export function warnOfExtraArguments(sim: object): void {
  const members = Object.getOwnPropertyDescriptors(Object.getPrototypeOf(sim));
  for (const [name, { value: method }] of Object.entries(members)) {
    if (typeof method !== 'function' || name === 'constructor') continue;
    const most = method.length + (HAS_DEFAULT.test(String(method)) ? 1 : 0);
    const advice = 'remove it, or make one call for each replica';
    const value = (...args: readonly unknown[]): unknown => {
      const extra = args.findIndex((arg, index) => index >= most && arg !== undefined);
      if (extra >= 0)
        warnOnce('ML_SIM_USAGE', `${name}() ignores argument ${extra + 1}; ${advice}`);
      return method.apply(sim, args);
    };
    Object.defineProperty(sim, name, { value, writable: true, configurable: true });
  }
}
