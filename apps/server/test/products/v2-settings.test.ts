import { memoryMetrics } from '@ml/metrics';
import { expect, test } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { withMemberlistPrefix } from '../../src/member/metric-names.ts';
import { podSources } from '../../src/products/service-address.ts';

test.each([
  ['kubernetes:///meta.ns.svc.:9095', [{ host: 'meta.ns.svc.', srv: '_grpc._tcp.meta.ns.svc.' }]],
  ['dns:///_grpc._tcp.backend.ns:9095', [{ host: 'backend.ns', srv: '_grpc._tcp.backend.ns' }]],
  ['dnssrvnoa+_raft._tcp.meta', [{ host: 'meta', srv: '_raft._tcp.meta' }]],
  ['a:9095/one, [fd00::1]:9095', [{ host: 'a' }, { host: 'fd00::1' }]],
  ['localhost:9095', []],
  ['unix:///run/meta.sock', []],
  ['', []],
])('the address %j', (address, sources) => {
  expect(podSources(address)).toEqual(sources);
});

test("an observer takes over the product's timeouts, unless they are set or unusable", () => {
  const timeouts = (yaml: string, ...flags: string[]) => {
    const given = readFlags(['-product.config=http://distributor', ...flags]);
    const { memberlist } = readConfig(given, {}, `pyroscopedb: {}\nmemberlist: { ${yaml} }`).config;
    return [memberlist.streamTimeoutMs, memberlist.leftIngestersTimeoutMs];
  };
  const theirs = 'stream_timeout: 17s, left_ingesters_timeout: 1m0s';
  expect(timeouts(theirs)).toEqual([17_000, 60_000]);
  expect(timeouts(theirs, '-memberlist.stream-timeout=3s')).toEqual([3000, 60_000]);
  expect(timeouts('stream_timeout: 0s, left_ingesters_timeout: soon')).toEqual(timeouts(''));
});

test.each([
  ['memberlist_client_cas_attempt_total', 'pyroscope_'],
  ['memberlist_tcp_transport_packets_sent_total', 'pyroscope_'],
  ['memberlist_client_zone_aware_routing_select_nodes_total', ''],
  ['memberlist_propagation_tracker_beacons_published_total', ''],
])('%s gets the prefix %j, as in Pyroscope v1.21.1', (name, prefix) => {
  const metrics = memoryMetrics();
  withMemberlistPrefix(metrics, 'pyroscope').counter({ name, help: name }).inc();
  expect(metrics.value(prefix + name)).toBe(1);
});
