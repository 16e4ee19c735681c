import { basename } from 'node:path';
import { allowedExports } from '../allowed.ts';
import { systemError } from '../node-realm.ts';
import type { Exports, Host } from './host.ts';

/** What the modules are for that no simulation can run. */
const FEATURES: Readonly<Record<string, string>> = {
  child_process: 'child processes',
  cluster: 'child processes',
  dgram: 'UDP',
  http2: 'HTTP/2',
  https: 'HTTPS',
  worker_threads: 'worker threads',
};

/** How to replace a module, for error messages. */
export function replaceHint(module: string): string {
  return `give the simulation a fake with the option replace: { '${module}': fake }, or --replace ${module}=fake.mjs`;
}

/** The error for what a simulation cannot do. It is also recorded, because the program may swallow it. */
export function refusal(
  host: Host,
  module: string,
  what: string,
  severity: 'error' | 'warning' = 'error',
): Error {
  const { dependency } = host.caller();
  const by = dependency === undefined ? '' : `, called by the package ${dependency},`;
  const feature = FEATURES[module.replace(/^node:/, '')];
  const why =
    feature === undefined ? 'is not simulated' : `needs ${feature}, which a simulation refuses`;
  const text = `${what}${by} ${why}: ${replaceHint(dependency ?? module)}`;
  host.journal.refuse(host.owner.name, text, { severity });
  return systemError('ML_SIM_REFUSED', text);
}

/** A function that throws when it is called. Importing it is harmless, and many packages import more than they use. */
export function refuse(host: Host, module: string, what: string): () => never {
  // Not an arrow function: classes must be able to extend it.
  return function refused() {
    throw refusal(host, module, what);
  };
}

/** What every simulated module starts from: the exports that are allowed, and a refusal in place of each other function. */
export function baseModule(host: Host, name: string): Exports {
  const module = `node:${name}`;
  return allowedExports(name, (key) => refuse(host, module, `${key}() of ${module}`));
}

/** Only a warning, because packages that survive it fall back on JavaScript. @throws always */
export function refuseAddon(host: Host, path: string): never {
  throw refusal(host, path, `the native addon ${basename(path)}`, 'warning');
}
