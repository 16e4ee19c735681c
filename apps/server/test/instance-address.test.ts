import type { PartialConfig } from '@ml/config';
import { resolveConfig } from '@ml/config/internal';
import type { NetworkInterface } from '@ml/transport';
import { parseIp } from '@ml/transport/internal';
import { describe, expect, test } from 'vitest';
import { type ServerConfig, serverSection } from '../src/config/server-config.ts';
import { instanceAddress } from '../src/member/instance-address.ts';

function face(name: string, ...ips: readonly string[]): NetworkInterface {
  const addresses = ips.map((ip) => ({ ip: parseIp(ip) ?? new Uint8Array(4), prefixBits: 24 }));
  return { name, addresses, defaultRoute: name === 'eth0' };
}

const lo = face('lo', '127.0.0.1');

function choose(
  interfaces: readonly NetworkInterface[],
  given: PartialConfig<ServerConfig> = {},
  gossipHost = '127.0.0.1',
): string {
  const config = resolveConfig(serverSection, given);
  const gossipAddress = { host: gossipHost, port: 7946 };
  const { host, port } = instanceAddress({ config, interfaces, httpPort: 4040, gossipAddress });
  return `${host} ${port}`;
}

describe('the address of an instance is', () => {
  const faces = [lo, face('docker0', '172.17.0.1'), face('eth0', '10.1.2.3', 'fd00::3')];

  test('the IP that gossip advertises', () => {
    expect(choose(faces, {}, '203.0.113.1')).toBe('203.0.113.1 4040');
  });

  test('an IPv6 address if that is enabled', () => {
    expect(choose(faces, { ring: { instanceEnableIpv6: true } }, '10.1.2.3')).toBe('fd00::3 4040');
  });

  test('a private address, but no container bridge, if gossip is on loopback', () => {
    expect(choose(faces)).toBe('10.1.2.3 4040');
  });

  test('the address of the pages, if they have only one', () => {
    const server = { httpListenAddress: '127.0.0.1' };
    expect(choose([lo, face('eth0', '10.1.2.3')], { server })).toBe('127.0.0.1 4040');
  });

  test.each(['0.0.0.0', '::'])(
    'an interface address when pages are served at %s',
    (httpListenAddress) => {
      const faces = [lo, face('eth0', '10.1.2.3')];
      expect(choose(faces, { server: { httpListenAddress } })).toBe('10.1.2.3 4040');
    },
  );

  test('an address of the configured interface', () => {
    const ring = { instanceInterfaceNames: ['eth1'] };
    const faces = [face('eth0', '10.1.2.3'), face('eth1', '198.51.100.7')];
    expect(choose(faces, { ring })).toBe('198.51.100.7 4040');
  });

  test('the gossip host when no interface has a usable address', () => {
    expect(choose([lo])).toBe('127.0.0.1 4040');
  });

  test('an error when the configured interface has no address', () => {
    const ring = { instanceInterfaceNames: ['eth7'] };
    expect(() => choose([lo, face('eth0', '10.1.2.3')], { ring })).toThrow(/eth7/);
  });
});
