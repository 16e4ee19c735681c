import { readFileSync } from 'node:fs';
import { loadConfig } from '@ml/config';
import { resolveConfig } from '@ml/config/internal';
import { joinEntries } from '@ml/dns-discovery/internal';
import { describe, expect, test } from 'vitest';
import { ringSection } from '../../src/config/flags/ring.ts';
import { memberlistKvSection } from '../../src/config/flags/store.ts';

const { vectors } = JSON.parse(
  readFileSync(new URL('vectors/newest.json', import.meta.url), 'utf8'),
);
const records = (prefix: string) => vectors.filter(({ name }) => name.startsWith(prefix));

describe('settings are refused where dskit refuses them', () => {
  test.each([...records('config/'), ...records('routing_config/')])(
    '$name',
    ({ input, expect: { error } }) => {
      const load = () =>
        input.flags === undefined
          ? resolveConfig(memberlistKvSection, { zoneAwareRouting: input })
          : loadConfig(memberlistKvSection, { argv: input.flags });
      if (error === null) expect(load).not.toThrow();
      else expect(load).toThrow(expect.objectContaining({ code: 'ML_CONFIG' }));
    },
  );
});

describe('join lists lead to the members that they do in dskit, without blanks, K-36', () => {
  test.each(records('join_list/'))('$name', ({ input, expect: { members } }) => {
    const argv = input.values?.map((value) => `-memberlist.join=${value}`);
    const config = loadConfig(memberlistKvSection, argv ? { argv } : { yaml: input.yaml });
    const wanted = members.flatMap((entry) => entry.split(',')).map((entry) => entry.trim());
    expect(joinEntries(config.joinMembers)).toEqual(wanted.filter((entry) => entry !== ''));
  });
});

test.each(records('ring_config/'))('$name is accepted', ({ input }) => {
  const { heartbeat_timeout: timeout, heartbeat_period: period = '5s' } = input;
  const argv = [`-ring.heartbeat-timeout=${timeout}`, `-ring.heartbeat-period=${period}`];
  const { heartbeatTimeoutMs, heartbeatPeriodMs } = loadConfig(ringSection, { argv });
  expect([heartbeatTimeoutMs, heartbeatPeriodMs]).toContain(0);
});
