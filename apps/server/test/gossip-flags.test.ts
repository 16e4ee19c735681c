import { loadConfig } from '@ml/config';
import { describeOptions } from '@ml/config/internal';
import { expect, test } from 'vitest';
import { readCommand } from '../src/cli/command.ts';
import { clusterOptions, tcpTransportOptions } from '../src/config/flags/cluster.ts';
import { gossipConfigOf } from '../src/config/flags/store.ts';
import { serverSection } from '../src/config/server-config.ts';

/** Switches without which the options beside them have no effect. */
const SWITCHED_ON = [
  '-memberlist.zone-aware-routing.enabled',
  '-memberlist.zone-aware-routing.instance-availability-zone=a',
  '-memberlist.propagation-delay-tracker.enabled',
  '-memberlist.tls-cert-path=a',
  '-memberlist.tls-key-path=a',
];
/** By flag, where any text will not do, and else by type. */
const OTHER_VALUES = {
  'memberlist.compression-algorithm': 'snappy',
  'memberlist.zone-aware-routing.role': 'bridge',
  'memberlist.tls-min-version': 'VersionTLS13',
  'memberlist.tls-cipher-suites': 'TLS_RSA_WITH_AES_128_GCM_SHA256',
  string: 'other',
  'list of strings': 'other',
  int: '77',
  duration: '77s',
};

function optionsOf(...flags: string[]) {
  const config = loadConfig(serverSection, { argv: [...SWITCHED_ON, ...flags] });
  return [clusterOptions(config, 'host'), tcpTransportOptions(config)];
}

/** The reference says that this one has no effect. */
const IGNORED = 'memberlist.local-state-cache-enabled';

// The compiler does not notice a missing optional setting.
test.each(
  describeOptions(serverSection).filter(
    ({ flag }) => flag.startsWith('memberlist.') && flag !== IGNORED,
  ),
)(
  '$flag reaches the member, through memberlistKvOptions() or tcpTransportOptions()',
  ({ flag, type }) => {
    const isBoolean = type === 'boolean';
    const value = isBoolean ? 'true' : (OTHER_VALUES[flag] ?? OTHER_VALUES[type]);
    const before = isBoolean ? optionsOf(`-${flag}=false`) : optionsOf();
    expect(optionsOf(`-${flag}=${value}`)).not.toEqual(before);
  },
);

test.each([
  [[], undefined],
  [['-memberlist.compression-algorithm=lzw'], 'lzw'],
])('with the flags %j, the compression algorithm is %s', (flags, algorithm) => {
  const { config } = readCommand(flags, {});
  expect(gossipConfigOf(config.memberlist).compressionAlgorithm).toBe(algorithm);
});
