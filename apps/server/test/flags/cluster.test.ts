import { loadConfig } from '@ml/config';
import { expect, test } from 'vitest';
import {
  clusterOptions,
  clusterSection,
  tcpTransportOptions,
} from '../../src/config/flags/cluster.ts';

/** The options that a command line decides where this project differs from the reference. */
function differences(...argv: readonly string[]): object {
  const config = loadConfig(clusterSection, { argv });
  const { rejoinMissingIntervalMs, keepLastGoodMs } = clusterOptions(config, 'a');
  const { dropBadDigest } = tcpTransportOptions(config);
  return { rejoinMissingIntervalMs, keepLastGoodMs, dropBadDigest };
}

test('strict compatibility switches back what differs from the reference by default', () => {
  expect(differences()).toEqual({
    rejoinMissingIntervalMs: 10_000,
    keepLastGoodMs: 600_000,
    dropBadDigest: true,
  });
  expect(differences('-compat.strict')).toEqual({
    rejoinMissingIntervalMs: 0,
    keepLastGoodMs: 0,
    dropBadDigest: false,
  });
});

test('flags set the limits against other members, and who may be one', () => {
  const config = loadConfig(clusterSection, {
    argv: [
      '-limits.members=1',
      '-limits.decompressed-bytes=2',
      '-limits.cpu-per-address=3',
      '-limits.received-bytes=4',
      '-limits.connections-per-address=5',
      '-cluster.tls-require-client-cert',
      '-cluster.tls-allowed-names=a',
      '-cluster.tls-allowed-names=b',
    ],
  });
  expect(clusterOptions(config, 'a').gossip?.limits).toMatchObject({
    maxMembers: 1,
    maxDecompressedBytes: 2,
    cpuPercentPerAddress: 3,
  });
  expect(tcpTransportOptions(config)).toMatchObject({
    maxBufferedBytes: 4,
    maxConnectionsPerAddress: 5,
    requireClientCertificate: true,
    tlsAllowedNames: ['a', 'b'],
  });
});
