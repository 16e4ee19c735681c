import { recordingLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { withJoinDefaults } from '../src/join/defaults.ts';
import { warnOfContradictions } from '../src/lifecycle/contradictions.ts';

test.each([
  [{ heartbeatPeriodMs: 5000 }, 5000, 10_000],
  [{ heartbeatPeriodMs: 15_000 }, 15_000, 60_000],
  [{ heartbeatTimeoutMs: 2000 }, 1000, 2000],
  [{ heartbeatTimeoutMs: 0 }, 2000, 0],
  [{ heartbeatPeriodMs: 9000, heartbeatTimeoutMs: 1 }, 9000, 1],
])(
  '%j gives a period of %i and a timeout of %i',
  (given, heartbeatPeriodMs, heartbeatTimeoutMs) => {
    expect(withJoinDefaults(given)).toMatchObject({ heartbeatPeriodMs, heartbeatTimeoutMs });
  },
);

test.each([
  [{}, '', /^$/],
  [{ heartbeatPeriodMs: 0, heartbeatTimeoutMs: 0 }, '', /^$/],
  [{ heartbeatPeriodMs: 0 }, '', /heartbeat timeout/],
  [{ heartbeatPeriodMs: 10_000, heartbeatTimeoutMs: 10_000 }, '', /heartbeat timeout/],
  [{ heartbeatPeriodMs: 300, heartbeatTimeoutMs: 1500 }, '', /heartbeat timeout/],
  [{ zoneAwarenessEnabled: true }, '', /has no zone/],
  [{ excludedZones: ['a'] }, 'a', /is excluded/],
])('%j in the zone %j logs %s', (given, zone, warning) => {
  const log = recordingLogger();
  const config = withJoinDefaults(given);
  warnOfContradictions({ name: 'test', config, identity: { zone }, runtime: { log } });
  expect(log.lines.map(({ message }) => message).join()).toMatch(warning);
});
