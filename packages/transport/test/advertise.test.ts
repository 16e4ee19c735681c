import { describe, expect, test } from 'vitest';
import { type AdvertiseInput, chooseAdvertised } from '../src/advertise.ts';
import { AdvertiseError } from '../src/errors.ts';
import { parseIp, parseNetwork } from '../src/ip.ts';

const interfaces = [
  {
    name: 'eth0',
    defaultRoute: true,
    addresses: ['10.1.2.3/16', '2600::7/64'].map(parseNetwork).filter((ip) => ip !== undefined),
  },
];

const base: AdvertiseInput = {
  advertiseAddress: '',
  advertisePort: 7946,
  bindAddress: '127.0.0.1',
  boundPort: 40_000,
  interfaces,
};

function advertisedOf(changes: Partial<AdvertiseInput>): string {
  const { address, ip } = chooseAdvertised({ ...base, ...changes });
  return `${address.host} ${address.port}, ${ip.length} bytes`;
}

// T-11
describe('the advertised address', () => {
  test('if configured, has the advertise port and 16 bytes', () => {
    expect(advertisedOf({ advertiseAddress: '10.9.9.9' })).toBe('10.9.9.9 7946, 16 bytes');
    expect(advertisedOf({ advertiseAddress: '10.9.9.9', advertisePort: 80 })).toBe(
      '10.9.9.9 80, 16 bytes',
    );
    expect(advertisedOf({ advertiseAddress: '2001:DB8::1' })).toBe('2001:db8::1 7946, 16 bytes');
  });

  test('for 0.0.0.0 is a private address with 16 bytes', () => {
    expect(advertisedOf({ bindAddress: '0.0.0.0' })).toBe('10.1.2.3 40000, 16 bytes');
    expect(advertisedOf({ bindAddress: '', advertisePort: 80 })).toBe('10.1.2.3 40000, 16 bytes');
  });

  test('for :: is the first usable address, preferably IPv6', () => {
    expect(advertisedOf({ bindAddress: '::' })).toBe('2600::7 40000, 16 bytes');
  });

  test('for any other bind address is that address, with 4 bytes for IPv4', () => {
    expect(advertisedOf({})).toBe('127.0.0.1 40000, 4 bytes');
    expect(advertisedOf({ bindAddress: '::ffff:127.0.0.1' })).toBe('127.0.0.1 40000, 4 bytes');
    expect(advertisedOf({ bindAddress: '::1' })).toBe('::1 40000, 16 bytes');
  });

  test('for another spelling of :: is detected too', () => {
    expect(advertisedOf({ bindAddress: '0:0:0:0:0:0:0:0' })).toBe('2600::7 40000, 16 bytes');
  });

  test.each(['0.0.0.0', '::', '::ffff:0.0.0.0', '224.0.0.1', '255.255.255.255', 'fe80::1'])(
    'cannot be %s',
    (advertiseAddress) => {
      expect(() => advertisedOf({ advertiseAddress })).toThrow(/cannot be dialled/);
    },
  );

  test('must be an IP', () => {
    expect(() => advertisedOf({ advertiseAddress: 'node-1' })).toThrow(AdvertiseError);
    expect(() => advertisedOf({ advertiseAddress: 'node-1' })).toThrow(/"node-1"/);
  });

  test('must be configured on a machine without addresses', () => {
    expect(() => advertisedOf({ bindAddress: '0.0.0.0', interfaces: [] })).toThrow(
      /the option advertiseAddress/,
    );
  });
});

/** `machine` lists interfaces as "name network…", with a star on the default route. A seed is "ip" or "ip from source". */
function detected(machine: readonly string[], seeds: readonly string[]): string {
  return chooseAdvertised({
    ...base,
    bindAddress: '0.0.0.0',
    interfaces: ['lo 127.0.0.1/8', ...machine].map((line) => {
      const [name = '', ...networks] = line.split(' ');
      const addresses = networks.flatMap((network) => parseNetwork(network) ?? []);
      return { name: name.replace('*', ''), defaultRoute: name.endsWith('*'), addresses };
    }),
    seeds: seeds.flatMap((seed) => {
      const [ip, source] = seed.split(' from ').map(parseIp);
      return ip === undefined ? [] : [{ ip, source }];
    }),
  }).address.host;
}

// T-15
describe('a member that listens on all addresses advertises', () => {
  const docker = 'docker0 172.17.0.1/16';
  const twoNetworks = ['eth0* 10.0.0.5/16', 'eth1 192.168.50.5/24'];

  test.each([
    ['its address among the seeds', twoNetworks, ['192.168.50.5'], '192.168.50.5'],
    [
      'the source of the route to a seed',
      twoNetworks,
      ['10.9.0.1 from 192.168.50.5'],
      '192.168.50.5',
    ],
    ['its address in the subnet of a seed', twoNetworks, ['192.168.50.9'], '192.168.50.5'],
    ["dskit's choice if the seeds allow it", twoNetworks, ['192.168.50.5', '10.0.0.5'], '10.0.0.5'],
    [
      'IPv4 if a name has both',
      ['eth0* 2600::5/64 203.0.113.5/24'],
      ['2600::5', '203.0.113.5'],
      '203.0.113.5',
    ],
    ['IPv6 if the seeds have only that', ['eth0* 10.0.0.5/16 fd00::5/64'], ['fd00::6'], 'fd00::5'],
    ['no loopback for a local seed', twoNetworks, ['127.0.0.1 from 127.0.0.1'], '10.0.0.5'],
    [
      'no bridge for a local container',
      [docker, ...twoNetworks],
      ['172.17.0.2 from 172.17.0.1'],
      '10.0.0.5',
    ],
    [
      'no virtual IP',
      ['eth0* 10.0.0.5/16 10.0.0.100/32'],
      ['10.0.0.100 from 10.0.0.100'],
      '10.0.0.5',
    ],
    [
      'a public address before a bridge',
      [docker, 'br-0123456789ab 172.18.0.1/16', 'eth0* 203.0.113.5/24'],
      [],
      '203.0.113.5',
    ],
    [
      'a private address before a public one',
      ['eth0* 203.0.113.5/24', 'eth1 10.0.0.5/16'],
      [],
      '10.0.0.5',
    ],
    ['a global IPv6 address', ['eth0 fe80::5/64 3fff::5/64'], [], '3fff::5'],
    ['a bridge if there is nothing else', [docker], [], '172.17.0.1'],
    ['loopback if it is offline and joins only that', [], ['127.0.0.1'], '127.0.0.1'],
  ])('%s', (_what, machine, seeds, expected) => {
    expect(detected(machine, seeds)).toBe(expected);
  });
});
