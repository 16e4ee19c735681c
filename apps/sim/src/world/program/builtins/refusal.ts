import { systemError } from '../node-realm.ts';
import type { Exports, Host } from './host.ts';

/** How to replace a module, for error messages. */
export function replaceHint(module: string): string {
  return `give the simulation a fake with the option replace: { '${module}': fake }, or --replace ${module}=fake.mjs`;
}

/** The error for real I/O, which virtual time would not wait for. */
export function refusal(host: Host, module: string, what: string, more = ''): Error {
  const caller = host.caller();
  const by = caller === undefined ? '' : `, called by the package ${caller},`;
  return systemError(
    'ML_SIM_REFUSED',
    `${what}${by} is real I/O, which a simulation does not allow: ${more}${replaceHint(caller ?? module)}`,
  );
}

/** A function that throws when it is called. Importing it is harmless, and many packages import more than they use. */
export function refuse(host: Host, module: string, what: string): () => never {
  // Not an arrow function: classes must be able to extend it.
  return function refused() {
    throw refusal(host, module, what);
  };
}

/** A module with the same constants, whose functions are refused. */
export function refusing(host: Host, name: string, real: object): Exports {
  const module = `node:${name}`;
  return Object.fromEntries(
    Object.entries(real).map(([key, value]) => {
      if (typeof value === 'function') return [key, refuse(host, module, `${key}() of ${module}`)];
      return [key, key === 'promises' ? refusing(host, `${name}/promises`, value) : value];
    }),
  );
}
