import { expect, test } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { diagnosisText } from '../../src/doctor/diagnosis.ts';
import { withContradictions } from '../../src/doctor/own-settings.ts';

function textFor(...flags: string[]) {
  const { config } = readConfig(readFlags(flags.flatMap((line) => line.split(' '))), {});
  return diagnosisText(withContradictions({ problem: undefined, checks: [] }, config), 'it joins');
}

test.each([
  ['-memberlist.min-join-backoff=5m', /WRONG .*join backoff.*: raise/],
  ['-memberlist.left-ingesters-timeout=1s', /WRONG .*tombstones.*: set/],
  ['-ring.heartbeat-period=59500ms -ring.heartbeat-timeout=1m', /WRONG .*unhealthy.*: set/],
  ['-ring.zone-awareness-enabled', /WRONG .*no zone: give/],
])('the doctor reports %s with its remedy', (flag, line) => {
  expect(textFor(flag)).toMatch(line);
  expect(textFor(flag)).toContain('correct the settings');
});

test('the defaults are well, and an observer needs no zone', () => {
  expect(textFor()).toContain('All is well');
  expect(textFor('-ring.mode=observer', '-ring.zone-awareness-enabled')).toContain('All is well');
});
