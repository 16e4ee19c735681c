import { isIP } from 'node:net';
import { callbackify, promisify } from 'node:util';
import { isRecord } from '@ml/runtime/internal';
import { systemError } from '../node-realm.ts';
import type { Machine } from '../process.ts';
import { callbackOf, type Exports, type Host } from './host.ts';
import { baseModule, refusal, replaceHint } from './refusal.ts';

/** The port in SRV records: the default of `joinCluster()`. */
const SRV_PORT = 7946;

/** The error of a failed lookup. `caller` is the package that wanted to connect. */
export function lookupError(code: string, hostname: string, caller?: string): Error {
  const hint =
    code === 'ENOTFOUND'
      ? `: no real host is reachable in a simulation. If this name lists the replicas, add it to the option hostnames; otherwise ${replaceHint(caller ?? 'name-of-its-client')}`
      : '';
  const fields = { syscall: 'getaddrinfo', hostname };
  return systemError(code, `getaddrinfo ${code} ${hostname}${hint}`, fields);
}

/** `node:dns`, with A and SRV records of the replicas. */
export function dnsModule(host: Host): Exports {
  const { owner, names } = host;
  const query = (name: string): Promise<readonly Machine[]> =>
    new Promise((resolve, reject) => {
      const isForeign = isIP(name) === 0 && name !== 'localhost' && !names.isKnown(name);
      if (isForeign && !host.caller().isOurs) {
        const { message } = lookupError('ENOTFOUND', name, host.caller().dependency);
        host.journal.refuse(owner.name, message, { unless: () => names.isKnown(name) });
      }
      const { afterMs, machines } =
        isIP(name) === 0
          ? names.resolve(owner, name)
          : { afterMs: 0, machines: [{ name, address: name }] };
      owner.complete(afterMs, () =>
        typeof machines === 'string' ? reject(lookupError(machines, name)) : resolve(machines),
      );
    });
  const lookup = async (name: string, options?: unknown) => {
    const found = (await query(name)).map(({ address }) => ({ address, family: isIP(address) }));
    return isRecord(options) && options['all'] ? found : found[0];
  };
  const resolve4 = async (name: string) => (await query(name)).map(({ address }) => address);
  const queries = {
    resolve4,
    resolve(name: string, type = 'A'): Promise<unknown> {
      if (type === 'A') return resolve4(name);
      if (type === 'AAAA' || type === 'SRV')
        return queries[type === 'SRV' ? 'resolveSrv' : 'resolve6'](name);
      throw refusal(host, 'node:dns', `a query for ${type} records`);
    },
    resolve6: (name: string) =>
      query(name).then(() => Promise.reject(systemError('ENODATA', `queryAaaa ENODATA ${name}`))),
    resolveSrv: async (service: string) =>
      (await query(service)).map(({ name }) => ({ name, port: SRV_PORT, priority: 0, weight: 1 })),
  };
  const withCallbacks = Object.fromEntries(
    Object.entries(queries).map(([name, ask]) => [
      name,
      callbackify((hostname: string, ...options: unknown[]) =>
        Reflect.apply(ask, null, [hostname, ...options]),
      ),
    ]),
  );
  const settings = {
    setServers() {},
    getServers: () => [],
    setDefaultResultOrder() {},
    getDefaultResultOrder: () => 'verbatim',
  };
  const resolverOf = (methods: object) =>
    function Resolver(this: object) {
      Object.assign(this, methods, settings, { cancel() {} });
    };
  const lookupWithCallback = (name: string, ...args: unknown[]): void => {
    const callback = callbackOf(args);
    lookup(name, args[0]).then((found) => {
      if (Array.isArray(found)) callback?.(null, found);
      else callback?.(null, found?.address, found?.family);
    }, callback);
  };
  return {
    ...baseModule(host, 'dns'),
    ...withCallbacks,
    ...settings,
    lookup: Object.assign(lookupWithCallback, { [promisify.custom]: lookup }),
    Resolver: resolverOf(withCallbacks),
    promises: {
      ...baseModule(host, 'dns/promises'),
      ...queries,
      ...settings,
      lookup,
      Resolver: resolverOf(queries),
    },
  };
}
