import { inspect } from 'node:util';
import { abridged } from '../../format.ts';
import type { Fake } from './fakes.ts';
import type { Journal } from './journal.ts';
import { moveToRealm } from './node-context.ts';
import { realm } from './node-realm.ts';
import { ENDED } from './node-scheduler.ts';
import type { SimProcess } from './process.ts';

type Callable = (...args: unknown[]) => unknown;

/** The object behind each proxy. */
const targets = new WeakMap<object, object>();

/**
 * One process's view of a fake, such as a database. It makes the fake behave as if it were across a network: a call takes
 * effect at once, its promise settles 1 ms later in the caller's event loop, and a process that has ended can neither call
 * nor be called back. Plain data is not copied.
 */
export class FakeView {
  readonly #owner: SimProcess;
  readonly #fake: Fake;
  readonly #journal: Journal;
  readonly #proxies = new WeakMap<object, object>();
  readonly #callbacks = new WeakMap<object, Callable>();

  constructor(owner: SimProcess, fake: Fake, journal: Journal) {
    this.#owner = owner;
    this.#fake = fake;
    this.#journal = journal;
  }

  /** A value of the fake as the program gets it. */
  of(value: unknown): unknown {
    if (isPromise(value)) {
      const { name } = this.#owner;
      const cross = () => this.#fake.isBrokenFor(name) && this.#fake.cross(name, 'ECONNRESET');
      return this.#receive(value.finally(cross));
    }
    if (!hasBehaviour(value) || targets.has(value)) return value;
    let proxy = this.#proxies.get(value);
    if (proxy === undefined) {
      proxy = new Proxy(value, this.#traps);
      this.#proxies.set(value, proxy);
      targets.set(proxy, value);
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
    apply: (target, self, args) => {
      const [fake, { name }] = [this.#fake, this.#owner];
      const given = this.#arguments(args);
      this.#journal.payloads?.add(
        `${name} calls the fake ${fake.name}`,
        inspect(given, { depth: 4 }),
      );
      const { activity } = this.#owner;
      const waiting = activity.wait(fake.name, () => callText(target, given));
      const call = (): unknown => {
        activity.tookEffect(waiting.call);
        return Reflect.apply(target as Callable, this.#unwrap(self), given);
      };
      const untilAnswered = (answer: unknown): unknown => {
        // finally() passes a rejection on, so one that the program ignores is still unhandled.
        if (isPromise(answer)) return answer.finally(waiting.end);
        waiting.end();
        return answer;
      };
      const isAsync = (): boolean =>
        tagOf(target) === 'AsyncFunction' || fake.asynchronous.has(target);
      if (fake.isBrokenFor(name) && isAsync()) {
        return untilAnswered(this.#receive(fake.cross(name, 'ECONNREFUSED').then(call)));
      }
      try {
        const result = call();
        if (isPromise(result)) fake.asynchronous.add(target);
        return untilAnswered(this.of(result));
      } catch (error) {
        waiting.end();
        throw error;
      }
    },
    construct: (target, args, newTarget) => {
      const subclass = this.#unwrap(newTarget) as Callable;
      return this.of(
        Reflect.construct(target as Callable, this.#arguments(args), subclass),
      ) as object;
    },
  };

  #receive(work: Promise<unknown>): Promise<unknown> {
    return this.#owner.receive(work.then((result) => this.of(result)));
  }

  #unwrap(value: unknown): unknown {
    return targets.get(Object(value)) ?? value;
  }

  #arguments(args: readonly unknown[]): unknown[] {
    if (this.#owner.ending !== undefined) throw ENDED;
    return args.map((arg) =>
      typeof arg === 'function' && !targets.has(arg)
        ? this.#callback(arg as Callable)
        : moveToRealm(this.#unwrap(arg), realm),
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
        const deliver = () => new Promise((resolve) => owner.complete(1, () => resolve(call())));
        return this.#fake.isBrokenFor(owner.name)
          ? this.#fake.cross(owner.name).then(deliver)
          : deliver();
      });
    this.#callbacks.set(callback, wrapper);
    return wrapper;
  }
}

function callText(target: object, args: readonly unknown[]): string {
  const shown = args.map((arg) =>
    inspect(arg, { depth: 1, breakLength: Number.POSITIVE_INFINITY }),
  );
  return abridged(`${Reflect.get(target, 'name')}(${shown.join(', ')})`);
}

/** A promise of another realm is no instance of `Promise`. */
function isPromise(value: unknown): value is Promise<unknown> {
  return tagOf(value) === 'Promise';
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
