import type { SimProcess } from '../process.ts';
import { type Callback, callbackOf, type Exports } from './host.ts';

/** Functions that call back from the thread pool, made to call back in virtual time. */
export function pooled(owner: SimProcess, module: object, names: readonly string[]): Exports {
  const inVirtualTime = (real: Callback): Callback => {
    const call: Callback = (...args) => {
      const callback = callbackOf(args);
      if (callback === undefined) return real(...args);
      const work = new Promise<unknown[]>((resolve) => {
        real(...args.slice(0, -1), (...results: unknown[]) => resolve(results));
      });
      owner.compute(work).then((results) => callback(...results), callback);
      return undefined;
    };
    // The symbols tell util.promisify how to name several results.
    const symbols = Object.getOwnPropertySymbols(real).map((key) => [key, Reflect.get(real, key)]);
    return Object.assign(call, Object.fromEntries(symbols));
  };
  return Object.fromEntries(names.map((name) => [name, inVirtualTime(Reflect.get(module, name))]));
}
