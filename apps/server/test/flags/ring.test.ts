import { loadConfig } from '@ml/config';
import { defaultsOf } from '@ml/config/internal';
import { hashKey } from '@ml/ring';
import { describe, expect, test } from 'vitest';
import { afterCrash } from '../../src/config/flags/after-crash.ts';
import { instanceOf } from '../../src/config/flags/instance.ts';
import { observedRingsOf, ownRingOf, ringSection } from '../../src/config/flags/ring.ts';

describe('the ring flags', () => {
  test('have these defaults', () => {
    const flags = defaultsOf(ringSection);
    expect(ownRingOf(flags)).toMatchObject({ name: 'ml', key: 'collectors/ml-ring' });
    expect(flags).toMatchObject({
      mode: 'member',
      lifecycler: 'basic',
      replicationFactor: 3,
      zoneAwarenessEnabled: false,
      excludedZones: [],
      numTokens: 128,
      heartbeatPeriodMs: 5000,
      heartbeatTimeoutMs: 20_000,
      joinAfterMs: 0,
      observePeriodMs: 0,
      minReadyDurationMs: 15_000,
      finalSleepMs: 0,
      unregisterOnShutdown: true,
      readinessCheckRingHealth: true,
    });
  });

  test('name the instance; the host gives what they leave open', () => {
    const host = { name: 'host', address: { host: '2001:db8::1', port: 4040 } };
    const flags = defaultsOf(ringSection);
    expect(instanceOf(flags, host)).toEqual({ id: 'host', addr: '[2001:db8::1]:4040', zone: '' });
    const given = {
      instanceId: 'a',
      instanceAddr: '10.0.0.1',
      instancePort: 80,
      instanceAvailabilityZone: 'z',
    };
    const identity = instanceOf({ ...flags, ...given }, host);
    expect(identity).toEqual({ id: 'a', addr: '10.0.0.1:80', zone: 'z' });
  });

  test('let an observer be about the first ring that it observes', () => {
    const observe = ['collectors/ring', 'collectors/other', 'collectors/ring'];
    const flags = { ...defaultsOf(ringSection), observe };
    expect(observedRingsOf(flags).map(({ name }) => name)).toEqual(['ingester', 'other']);
    const observer = { ...flags, mode: 'observer' } as const;
    expect(ownRingOf(observer)).toMatchObject({ name: 'ingester', key: 'collectors/ring' });
    expect(observedRingsOf(observer).map(({ key }) => key)).toEqual(['collectors/other']);
  });

  test('are read from a command line', () => {
    const block = loadConfig(ringSection, {
      argv: [
        '-ring.instance-id=a',
        '-ring.excluded-zones=x,y',
        '-ring.observe=collectors/ring',
        '-ring.observe=collectors/distributor',
        '-ring.mode=observer',
        '-ring.heartbeat-period=0',
        '-ring.instance-enable-ipv6',
      ],
    });
    expect(block).toMatchObject({
      instanceId: 'a',
      excludedZones: ['x', 'y'],
      observe: ['collectors/ring', 'collectors/distributor'],
      mode: 'observer',
      heartbeatPeriodMs: 0,
      instanceEnableIpv6: true,
    });
  });

  test.each([
    '-ring.replication-factor=0',
    '-ring.mode=both',
    '-ring.num-tokens=-1',
    '-ring.instance-port=65536',
  ])('%s is refused', (flag) => {
    expect(() => loadConfig(ringSection, { argv: [flag] })).toThrow(/ring\./);
  });
});

test('keys of texts are FNV-1a', () => {
  expect(hashKey('')).toBe(0x811c9dc5);
  expect(hashKey('foobar')).toBe(0xbf9cf968);
});

test.each<[object, string]>([
  [
    { lifecycler: 'classic', replicationFactor: 1 },
    'Each key has one owner: after a crash the keys of an instance have none until it is back or somebody forgets it. No new instance gets ready meanwhile.',
  ],
  [
    {},
    'Each key has 3 replicas, and the next healthy one owns it 20 s after a crash at the latest. An instance that crashes stays in the ring until it is back, or has been silent for 200 s.',
  ],
])('settings %j say what they mean after a crash', (more, text) => {
  expect(afterCrash({ ...defaultsOf(ringSection), ...more })).toBe(text);
});
