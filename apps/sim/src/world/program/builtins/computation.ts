import realCrypto from 'node:crypto';
import type { SimProcess } from '../process.ts';
import { type Callback, callbackOf, type Exports } from './host.ts';

const POOLED_CRYPTO = [
  'pbkdf2',
  'scrypt',
  'hkdf',
  'sign',
  'verify',
  'generateKey',
  'generateKeyPair',
  'generatePrime',
  'checkPrime',
];

/** `node:crypto` with seeded random numbers. Generated keys stay random. */
export function cryptoModule(owner: SimProcess): Exports {
  const random = owner.random.fork('crypto');
  const fill = <View extends ArrayBufferView>(view: View, offset = 0, size?: number): View => {
    const unit = Number(Reflect.get(view, 'BYTES_PER_ELEMENT') ?? 1);
    const length = size === undefined ? view.byteLength - offset * unit : size * unit;
    new Uint8Array(view.buffer, view.byteOffset + offset * unit, length).set(random.bytes(length));
    return view;
  };
  /** A function that returns its result, or passes it to a callback if there is one. */
  const either =
    (make: (...args: never[]) => unknown) =>
    (...args: never[]): unknown => {
      const callback = callbackOf(args);
      if (callback === undefined) return make(...args);
      const result = make(...args.slice(0, -1));
      return owner.complete(0, () => callback(null, result));
    };
  const randomUUID = (): string =>
    Buffer.from(random.bytes(15))
      .toString('hex')
      .replace(/(.{8})(.{4})(.{3})(.{3})/, '$1-$2-4$3-8$4-');
  const subtle = new Proxy(realCrypto.subtle, {
    get: (real, key) => {
      const member = Reflect.get(real, key);
      if (typeof member !== 'function' || key === 'constructor') return member;
      return (...args: unknown[]) => owner.compute(member.apply(real, args));
    },
  });
  const webcrypto = { subtle, randomUUID, getRandomValues: (view: Uint8Array) => fill(view) };
  return {
    ...realCrypto,
    ...pooled(owner, realCrypto, POOLED_CRYPTO),
    ...webcrypto,
    webcrypto,
    randomBytes: either((size: number) => fill(Buffer.alloc(size))),
    pseudoRandomBytes: either((size: number) => fill(Buffer.alloc(size))),
    randomFill: either(fill),
    randomFillSync: fill,
    randomInt: either((first: number, second?: number) => {
      const [min, max] = second === undefined ? [0, first] : [first, second];
      return min + Math.floor(random.float() * (max - min));
    }),
  };
}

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
