import { loggerOf, type Runtime } from '@ml/runtime';
import {
  checkOptions,
  isRecord,
  kindOf,
  optionRules,
  redactSecrets,
  unknownOption,
} from '@ml/runtime/internal';
import { nodeRuntime } from '@ml/runtime/node';
import { parseAddress, withoutBrackets } from './address.ts';
import { isPortUnavailable } from './bind.ts';
import { BindError, TlsConfigError } from './errors.ts';
import { isHostName } from './host-names.ts';
import { parseIp } from './ip.ts';
import { createTransport } from './tcp/node-tcp-transport.ts';
import type { TcpTransportOptions } from './tcp/options.ts';
import { hideSecret, secretFault } from './tls/secret.ts';
import type { Address, ClosableTransport, Network } from './transport.ts';

/** The addresses that a process listens on and advertises, and how it secures connections. All are optional. */
export interface ListenOptions {
  /**
   * Port for all traffic between members. 0 picks a free one. A port that is set must be free, even 7946.
   * Default: not set, which takes 7946 or the next free port, so that several members can run on one machine.
   */
  readonly port?: number | undefined;
  /** IP or host name to listen on. Default: all addresses of this machine. */
  readonly host?: string | undefined;
  /**
   * Where other members reach this one, `10.0.0.1` or `10.0.0.1:7946`. A host name is resolved once, at the start.
   * Default: detected from `host`, `join` and the network interfaces. Set it behind NAT.
   */
  readonly advertise?: string | undefined;
  /**
   * Authenticates and encrypts all connections with mutual TLS. All members need the same secret: at least 32 random
   * characters, as from `openssl rand -hex 32`. Default: none. Without a secret, the member starts only on loopback or
   * with `tls`. The word `plaintext` accepts that anybody who reaches the port can read and write.
   *
   * A list, or a string with commas, rotates the secret: a member presents the first entry and accepts all. Deploy
   * `[old, next]`, then `[next, old]`, then `next`. To secure a running open cluster, write `'plaintext'` for `old`.
   */
  readonly secret?: string | readonly string[] | undefined;
  /** TLS with certificates of your own CA, in place of `secret`. All members need it, or none. Default: none. */
  readonly tls?: ClusterTls | undefined;
}

/** Certificates of a member. The files are read again when they change. */
export interface ClusterTls {
  /** PEM file with the certificate of this member, followed by its intermediate CAs. */
  readonly certPath: string;
  /** PEM file with its private key. */
  readonly keyPath: string;
  /** PEM file with the CAs that issue the members' certificates. */
  readonly caPath: string;
  /** Name that the certificates of other members must contain. Default: the IP that is dialled. */
  readonly serverName?: string | undefined;
  /**
   * Names and IPs, one of which a peer's certificate must contain. Default: any certificate from a trusted CA is accepted.
   */
  readonly allowedNames?: readonly string[] | undefined;
  /** Accept peers without a client certificate, who can then read and write everything. Default false. */
  readonly allowAnonymous?: boolean | undefined;
}

/** The names of all {@link ListenOptions}, for checks. The compiler makes sure that none is missing. */
export const listenOptions: Readonly<Record<keyof ListenOptions, true>> = {
  port: true,
  host: true,
  advertise: true,
  secret: true,
  tls: true,
};

const TLS_OPTIONS: Readonly<Record<keyof ClusterTls, true>> = {
  certPath: true,
  keyPath: true,
  caPath: true,
  serverName: true,
  allowedNames: true,
  allowAnonymous: true,
};

/** Without the option `port`, the member takes the first of these ports that is free. */
const DEFAULT_PORTS: readonly number[] = Array.from({ length: 100 }, (_, at) => 7946 + at);

/** Errors of the transport name the options of `createTcpTransport()`. These have other names here. */
const OWN_NAMES: Readonly<Record<string, string>> = {
  bindPort: 'port',
  bindAddresses: 'host',
  advertiseAddress: 'advertise',
};

/** What is wrong with these options: `port is the number 70000; use a number from 0 to 65535`. Undefined if nothing is. */
export function listenFault(options: ListenOptions): string | undefined {
  const fault = misplacedSecret(options) ?? addressFault(options) ?? credentialsFault(options);
  return fault && redactSecrets(fault);
}

/**
 * Detects a secret or key that was passed as another option by mistake. This check comes first: the other errors would
 * quote the value, and a host name would be sent to the name servers.
 */
function misplacedSecret(
  options: ListenOptions & Pick<OpenOptions, 'network'> & { readonly keys?: unknown },
): string | undefined {
  const option = (['port', 'host', 'advertise', 'network'] as const).find((name) => {
    const text = String(options[name]);
    return hideSecret(text, options.secret ?? options.keys) !== text;
  });
  return option && `${option} holds this member's secret or key; check which variable sets it`;
}

function addressFault(options: ListenOptions): string | undefined {
  const { port = 0, host, advertise } = options;
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    return `port is the ${typeof port} ${port}; use a number from 0 to 65535`;
  }
  if (host !== undefined && !isHost(host)) {
    return `host is ${JSON.stringify(host)}; use an IP or a host name of this machine`;
  }
  if (advertise !== undefined && addressOf(advertise, options.port ?? 7946) === undefined) {
    return `advertise is ${JSON.stringify(advertise)}; use an IP or a host name, with or without a port; it needs one if port is 0`;
  }
  return networkFault(options);
}

function credentialsFault({ secret, tls }: ListenOptions): string | undefined {
  if (tls === undefined) return secret === undefined ? undefined : secretFault(secret);
  if (!isRecord(tls))
    return `tls is ${kindOf(tls)}; use an object with certPath, keyPath and caPath`;
  if (secret !== undefined) return 'secret and tls exclude each other; use one of them';
  const unknown = unknownOption(tls, Object.keys(TLS_OPTIONS));
  if (unknown !== undefined) return `tls has the ${unknown}`;
  const { certPath, keyPath, caPath, serverName = '', allowAnonymous = false } = tls;
  if (![certPath, keyPath, caPath].every((path) => typeof path === 'string' && path !== ''))
    return 'tls needs certPath, keyPath and caPath, each the path of a file as a string';
  if (typeof serverName !== 'string')
    return `tls.serverName is ${kindOf(serverName)}; use a string`;
  if (typeof allowAnonymous === 'boolean') return undefined;
  return `tls.allowAnonymous is ${kindOf(allowAnonymous)}; use true or false`;
}

/** Options of {@link listen}. */
export interface OpenOptions
  extends ListenOptions,
    Pick<TcpTransportOptions, 'metrics' | 'seeds' | 'resolveHost'> {
  /** The clock, timers and log. Default: those of this process, with warnings and errors on the console. */
  readonly runtime?: Runtime | undefined;
  /** `dskit`: TCP only. `hashicorp`: packets over UDP and streams over TCP, on one port, without TLS. Default `dskit`. */
  readonly network?: Network | undefined;
  /** As in `createTcpTransport`. Default true. */
  readonly persistentConnections?: boolean | undefined;
}

/**
 * Opens a transport for a program.
 * @throws {BindError} when an address is malformed or the port is in use @throws {AdvertiseError} when there is no address that others could dial
 * @throws {OpenMemberError} when strangers could connect, and the secret is not the word `plaintext`
 * @throws {TlsConfigError} for an unusable `secret` or `tls` @throws {TypeError} for an unknown option
 */
export async function listen(options: OpenOptions = {}): Promise<ClosableTransport> {
  const runtime = options.runtime ?? nodeRuntime({ log: loggerOf() });
  const { metrics, resolveHost, network = 'dskit' } = options;
  const wiring = { runtime: true, metrics: true, seeds: true, resolveHost: true } as const;
  checkOptions('listen', options, {
    ...listenOptions,
    ...wiring,
    network: true,
    persistentConnections: optionRules.boolean,
  });
  const fault = listenFault(options);
  if (fault !== undefined) {
    const Refusal = fault === credentialsFault(options) ? TlsConfigError : BindError;
    throw new Refusal(`listen: ${fault}`);
  }
  // One lookup serves all ports that are tried.
  let found: Promise<readonly string[]> | undefined;
  const seeds = async (): Promise<readonly string[]> => {
    found ??= options.seeds?.();
    return (await found) ?? [];
  };
  const ports = portsToTry(options.port);
  for (const [attempt, port] of ports.entries()) {
    try {
      const settings = { ...settingsOf(options, port), runtime, metrics, seeds, resolveHost };
      return await createTransport(settings, network, "host: '127.0.0.1'");
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      if (isPortUnavailable(error) && attempt < ports.length - 1) continue;
      error.message = error.message.replace(
        /(?<=the option )\w+/g,
        (option) => OWN_NAMES[option] ?? option,
      );
      throw error;
    }
  }
  throw new TypeError('there is at least one port');
}

function networkFault(options: ListenOptions & Pick<OpenOptions, 'network'>): string | undefined {
  const { network = 'dskit', secret, tls } = options;
  if (network !== 'dskit' && network !== 'hashicorp') {
    return `network is ${JSON.stringify(network)}; use 'dskit' or 'hashicorp'`;
  }
  if (network === 'dskit' || (secret === undefined && !tls)) return undefined;
  return `${tls ? 'tls' : 'secret'} needs dskit's network; HashiCorp's is encrypted with the option keys of joinMemberlist() or joinKv()`;
}

function portsToTry(port: number | undefined): readonly number[] {
  if (port === undefined) return DEFAULT_PORTS;
  // Port 0 is tried several times: the system picks a port that is free for TCP, but that port may be in use for UDP.
  return port === 0 ? DEFAULT_PORTS.map(() => 0) : [port];
}

function settingsOf(options: OpenOptions, port: number): Partial<TcpTransportOptions> {
  const { host, advertise, secret, tls } = options;
  const advertised = advertise === undefined ? undefined : addressOf(advertise, port);
  return {
    bindPort: port,
    secret,
    persistentConnections: options.persistentConnections ?? true,
    ...(host !== undefined && { bindAddresses: [host] }),
    ...(advertised && { advertiseAddress: advertised.host, advertisePort: advertised.port }),
    ...(tls && {
      tlsEnabled: true,
      tlsCertPath: tls.certPath,
      tlsKeyPath: tls.keyPath,
      tlsCaPath: tls.caPath,
      tlsServerName: tls.serverName ?? '',
      tlsAllowedNames: tls.allowedNames ?? [],
      requireClientCertificate: tls.allowAnonymous !== true,
    }),
  };
}

/**
 * Parses the option `advertise`. Undefined if the text is not an address. Also undefined if the text has no port and
 * `port` is 0 (any free port).
 */
function addressOf(advertise: string, port: number): Address | undefined {
  if (isHost(advertise) && port > 0) return { host: advertise, port };
  const [, name = '', digits] = /^(.*):(\d{1,5})$/.exec(advertise) ?? [];
  if (isHostName(name) && Number(digits) <= 65_535) return { host: name, port: Number(digits) };
  return parseAddress(advertise);
}

function isHost(text: string): boolean {
  if (typeof text !== 'string') return false;
  return parseIp(withoutBrackets(text)) !== undefined || isHostName(text);
}
