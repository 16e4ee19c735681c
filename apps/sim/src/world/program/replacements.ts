import { ENDED } from './node-scheduler.ts';
import type { SimProcess } from './process.ts';

type Callable = (...args: unknown[]) => unknown;

/**
 * One process's view of objects that all replicas share, such as a fake database. It makes them behave as if they were across
 * a network: a call takes effect at once, its promise settles 1 ms later in the caller's event loop, and a process that has
 * ended can neither call nor be called back. Plain data passes untouched.
 */
export class SharedView {
  readonly #owner: SimProcess;
  readonly #proxies = new WeakMap<object, object>();
  readonly #targets = new WeakMap<object, object>();
  readonly #callbacks = new WeakMap<object, Callable>();

  constructor(owner: SimProcess) {
    this.#owner = owner;
  }

  /** A shared value as the program gets it. */
  of(value: unknown): unknown {
    if (tagOf(value) === 'Promise') {
      // Just checked; a promise of another realm is no instance of Promise.
      return this.#owner.receive((value as Promise<unknown>).then((result) => this.of(result)));
    }
    if (!hasBehaviour(value) || this.#targets.has(value)) return value;
    let proxy = this.#proxies.get(value);
    if (proxy === undefined) {
      proxy = new Proxy(value, this.#traps);
      this.#proxies.set(value, proxy);
      this.#targets.set(proxy, value);
    }
    return proxy;
  }

  readonly #traps: ProxyHandler<object> = {
    get: (target, key) => {
      const value = Reflect.get(target, key);
      const { configurable, writable } = Reflect.getOwnPropertyDescriptor(target, key) ?? {};
      // A proxy has to return a frozen property as it is.
      return configurable === false && writable === false ? value : this.of(value);
    },
    apply: (target, self, args) =>
      this.of(Reflect.apply(target as Callable, this.#unwrap(self), this.#arguments(args))),
    construct: (target, args, newTarget) => {
      const subclass = this.#unwrap(newTarget) as Callable;
      return this.of(
        Reflect.construct(target as Callable, this.#arguments(args), subclass),
      ) as object;
    },
  };

  #unwrap(value: unknown): unknown {
    return this.#targets.get(Object(value)) ?? value;
  }

  #arguments(args: readonly unknown[]): unknown[] {
    if (this.#owner.ending !== undefined) throw ENDED;
    return args.map((arg) =>
      typeof arg === 'function' && !this.#targets.has(arg)
        ? this.#callback(arg as Callable)
        : this.#unwrap(arg),
    );
  }

  /** The same wrapper each time, so that a listener can be removed again. */
  #callback(callback: Callable): Callable {
    const owner = this.#owner;
    const wrapper: Callable =
      this.#callbacks.get(callback) ??
      ((...args) => {
        const call = (): unknown => callback(...args.map((arg) => this.of(arg)));
        if (owner.ending === undefined && owner.scheduler.isInside(owner)) return call();
        return new Promise((resolve) => owner.complete(1, () => resolve(call())));
      });
    this.#callbacks.set(callback, wrapper);
    return wrapper;
  }
}

function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Functions, instances of the fake's own classes, and objects with methods. */
function hasBehaviour(value: unknown, depth = 0): value is object {
  if (typeof value === 'function') return true;
  if (typeof value !== 'object' || value === null) return false;
  if (!['Object', 'Module'].includes(tagOf(value))) return false;
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) return true;
  return depth < 3 && Object.values(value).some((item) => hasBehaviour(item, depth + 1));
}
