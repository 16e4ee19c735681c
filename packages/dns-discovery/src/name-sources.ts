import { isIP } from 'node:net';

/** Modules of nsswitch.conf(5) that know only the machine's own names and those in `.local`. */
const LOCAL_MODULES = /\b(?:mdns[46]?_minimal(?:\s+\[NOTFOUND=return\])?|myhostname)/g;
/**
 * Settings of resolv.conf(5) that c-ares, the DNS client of Node.js, would not follow: a name server with an IPv6 zone
 * (`%eth0`), and options that change how queries are sent.
 */
const LIBC_SETTINGS = /^\s*(?:nameserver.*%|options.*\b(?:use-vc|single-request|no-aaaa))/m;
const LIBC_VARIABLES = ['LOCALDOMAIN', 'RES_OPTIONS', 'HOSTALIASES'];

/** How a machine resolves names. A file that cannot be read is undefined. */
interface Machine {
  readonly platform: string;
  readonly hostname: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly resolvConf: string | undefined;
  readonly nsswitchConf: string | undefined;
}

/**
 * Whether the C library may know more about a name than the hosts file and the name servers do. Go chooses its resolver
 * in the same way. D-31
 */
export function needsLibc(host: string, machine: Machine): boolean {
  const { platform, hostname, env, resolvConf, nsswitchConf = '' } = machine;
  if (platform !== 'linux' || resolvConf === undefined) return true;
  if (LIBC_SETTINGS.test(resolvConf) || LIBC_VARIABLES.some((name) => env[name])) return true;
  const name = host.toLowerCase().replace(/\.$/, '');
  // The C library reads a short form such as `127.1` as an IP.
  if (/^[\d.]*$/.test(name)) return true;
  const [, modules = 'files dns'] = /^\s*hosts\s*:([^#\n]*)/m.exec(nsswitchConf) ?? [];
  const isLocal = /^_|^[^.]+\.local$|\blocalhost\b/.test(name) || name === hostname.toLowerCase();
  return !/^\s*files\s+dns\s*$/.test(isLocal ? modules : modules.replace(LOCAL_MODULES, ''));
}

/** The addresses of a name in the text of a hosts(5) file. */
export function inHostsFile(host: string, text: string): readonly string[] {
  const name = host.toLowerCase().replace(/\.$/, '');
  return text.split('\n').flatMap((line) => {
    const [ip = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    return (names.includes(name) || names.includes(`${name}.`)) && isIP(ip) !== 0 ? [ip] : [];
  });
}
