import {
  bool,
  durationMs,
  int,
  option,
  type SectionOf,
  section,
  string,
  stringList,
} from '@ml/config';
import type { TcpTransportFlags } from '@ml/transport';
import { tcpTransportDefaults as defaults } from '@ml/transport/internal';

const advanced = { category: 'advanced' } as const;

/**
 * The options of {@link TcpTransportFlags} with their flags, YAML keys, defaults and help. T-2
 * The advertised address is not among them: in dskit it belongs to the options of the key-value store.
 */
export const tcpTransportSection: SectionOf<TcpTransportFlags> = section({
  bindAddresses: option(stringList({ splitCommas: true }), {
    flag: 'memberlist.bind-addr',
    yaml: 'bind_addr',
    default: defaults.bindAddresses,
    help: 'IP address or host name to listen on. May be given several times. Empty: all interfaces.',
  }),
  bindPort: option(int({ min: 0, max: 65_535 }), {
    flag: 'memberlist.bind-port',
    default: defaults.bindPort,
    help: 'Port to listen on. 0 picks a free one.',
  }),
  packetDialTimeoutMs: option(durationMs({ min: 0 }), {
    flag: 'memberlist.packet-dial-timeout',
    default: defaults.packetDialTimeoutMs,
    ...advanced,
    help: 'Time limit for connecting to a member to send a packet, TLS handshake included. 0: no limit.',
  }),
  packetWriteTimeoutMs: option(durationMs({ min: 0 }), {
    flag: 'memberlist.packet-write-timeout',
    default: defaults.packetWriteTimeoutMs,
    ...advanced,
    help: 'Time limit for writing a packet to a member once it is connected. 0: no limit.',
  }),
  maxConcurrentWrites: option(int(), {
    flag: 'memberlist.max-concurrent-writes',
    default: defaults.maxConcurrentWrites,
    ...advanced,
    help: 'Number of packets that are sent concurrently. Raise it if you raise the number of gossip nodes.',
  }),
  acquireWriterTimeoutMs: option(durationMs({ min: 0 }), {
    flag: 'memberlist.acquire-writer-timeout',
    default: defaults.acquireWriterTimeoutMs,
    ...advanced,
    help: 'How long a packet waits for a free writer before it is dropped. 0 drops it immediately.',
  }),
  transportDebug: option(bool(), {
    flag: 'memberlist.transport-debug',
    yaml: false,
    default: defaults.transportDebug,
    ...advanced,
    help: 'Log single packets and connections at debug level.',
  }),
  tlsEnabled: option(bool(), {
    flag: 'memberlist.tls-enabled',
    default: defaults.tlsEnabled,
    ...advanced,
    help: 'Use TLS on all connections between members.',
  }),
  tlsCertPath: option(string(), {
    flag: 'memberlist.tls-cert-path',
    default: defaults.tlsCertPath,
    ...advanced,
    help: 'PEM file with the certificate to present to other members. Needs -memberlist.tls-key-path too.',
  }),
  tlsKeyPath: option(string(), {
    flag: 'memberlist.tls-key-path',
    default: defaults.tlsKeyPath,
    ...advanced,
    help: 'PEM file with the private key of the certificate.',
  }),
  tlsCaPath: option(string(), {
    flag: 'memberlist.tls-ca-path',
    default: defaults.tlsCaPath,
    ...advanced,
    help: 'PEM file with the certificate authorities to trust. Empty: those of the system.',
  }),
  tlsServerName: option(string(), {
    flag: 'memberlist.tls-server-name',
    default: defaults.tlsServerName,
    ...advanced,
    help: 'Name that the certificates of other members must contain. Empty: the IP that is dialled.',
  }),
  tlsInsecureSkipVerify: option(bool(), {
    flag: 'memberlist.tls-insecure-skip-verify',
    default: defaults.tlsInsecureSkipVerify,
    ...advanced,
    help: 'Accept any certificate. For tests only. With -cluster.tls-allowed-names, only the check against the dialled address is skipped.',
  }),
  tlsCipherSuites: option(string(), {
    flag: 'memberlist.tls-cipher-suites',
    default: defaults.tlsCipherSuites,
    ...advanced,
    help: 'Cipher suites for TLS 1.2 and older, separated by commas. Those of TLS 1.3 are always enabled.',
  }),
  tlsMinVersion: option(string(), {
    flag: 'memberlist.tls-min-version',
    default: defaults.tlsMinVersion,
    ...advanced,
    help: 'Minimum TLS version to accept: VersionTLS10, VersionTLS11, VersionTLS12 or VersionTLS13. Empty: 1.2.',
  }),
});
