import { parseIp } from '@ml/transport/internal';

/** Where DNS lists some pods. */
export interface PodSource {
  /** A headless Service or a single host. */
  readonly host: string;
  /** SRV records, which also name the pods of a StatefulSet. */
  readonly srv: string | undefined;
}

const SCHEME = /^(?:(?:kubernetes|dns):\/\/[^/]*\/|dns(?:srv(?:noa)?)?\+)/;
/** An optional SRV prefix, a host, a port, and a Raft id. */
const TARGET = /^(_[\w-]+\._tcp\.)?([\w.-]+|\[[\da-f:.]+\])(?::[\w-]+)?(?:\/[^/]+)?$/i;

/** Reads a gRPC target, a dskit lookup or a list of peers. Empty if it is unreadable, or means the process itself. */
export function podSources(address: string): readonly PodSource[] {
  const sources = address.split(',').map((entry) => {
    const [, prefix, name = ''] = TARGET.exec(entry.trim().replace(SCHEME, '')) ?? [];
    const host = name.replace(/^\[|\]$/g, '');
    const isService = SCHEME.test(entry.trim()) && parseIp(host) === undefined;
    return { host, srv: isService ? `${prefix ?? '_grpc._tcp.'}${host}` : undefined };
  });
  const isUseless = ({ host }: PodSource): boolean =>
    ['', 'localhost', '127.0.0.1', '::1'].includes(host);
  return sources.some(isUseless) ? [] : sources;
}
