import realPath from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Exports, Host } from './host.ts';
import { baseModule } from './refusal.ts';

/** `node:path`, which starts from the working directory of the process. */
export function pathModule(host: Host): Exports {
  const [posix, win32] = (['posix', 'win32'] as const).map((flavour) => {
    const real = realPath[flavour];
    const resolve = (...paths: string[]): string => real.resolve(host.owner.cwd, ...paths);
    const relative = (from: string, to: string): string =>
      real.relative(resolve(from), resolve(to));
    return { ...baseModule(host, `path/${flavour}`), resolve, relative };
  });
  for (const each of [posix, win32]) Object.assign(Object(each), { posix, win32 });
  return Object(realPath.sep === '/' ? posix : win32);
}

/** `node:url`, likewise. */
export function urlModule(host: Host): Exports {
  return {
    ...baseModule(host, 'url'),
    pathToFileURL(path: string, options?: { windows?: boolean }): URL {
      const isRelative =
        typeof path === 'string' && !options?.windows && !realPath.isAbsolute(path);
      return pathToFileURL(isRelative ? realPath.join(host.owner.cwd, path) : path, options);
    },
  };
}
