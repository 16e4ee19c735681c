import { errorMessage } from '@ml/runtime';
import { expect, test } from 'vitest';
import { LAYOUTS } from '../helpers/layouts.ts';
import { loopbackMember } from '../helpers/loopback-member.ts';
import { authority, filesOf, leaf, saved } from '../helpers/pki.ts';
import { until } from '../helpers/real.ts';

/** Lets a member dial itself. `said` has its errors and its log. */
async function handshake(settings): Promise<{ works: boolean; said: string }> {
  let lines = [];
  const logged = () => lines.flatMap(({ fields }) => Object.values(fields)).join('\n');
  try {
    await using member = await loopbackMember(settings);
    lines = member.log.lines;
    await member.transport.dial(member.transport.advertised, { timeoutMs: 0 });
    const rejected = () => member.count('ml_tcp_transport_inbound_rejected_total');
    await until(() => member.streams.length + rejected() > 0);
    return { works: rejected() === 0, said: logged() };
  } catch (error) {
    return { works: false, said: `${errorMessage(error)}\n${logged()}` };
  }
}

test.each(LAYOUTS)('works, or names the cause: %s', async (name, layout) => {
  const { cert, key, ca, serverName, host, failure } = layout;
  using files = saved({ cert, key, ca });
  // The host is not dialled here, since a machine may lack IPv6.
  expect(await handshake({ ...files.settings, tlsServerName: serverName ?? host })).toEqual({
    works: failure === undefined,
    said: expect.stringMatching(failure ?? (name.includes('damaged') ? /damaged/ : /^$/)),
  });
});

test.each([
  ['member.test', true, /^$/],
  ['other.test, member.test.', true, /^$/],
  [['a\0b', 'fe80::1%eth0', '[::1]'], true, /^$/],
  ['other.test', false, /none of that is in/],
  [[''], false, /none of that is in/],
  [[undefined], false, /is no name/],
  [/member/, false, /is no name/],
])('allowed names given as %j admit a member: %s', async (tlsAllowedNames, works, said) => {
  const root = authority('root');
  using files = saved(filesOf([leaf(root)], [root]));
  expect(await handshake({ ...files.settings, tlsAllowedNames })).toEqual({
    works,
    said: expect.stringMatching(said),
  });
});
