import { expect, test } from 'vitest';
import { HealthCore } from '../../src/liveness/core/core.ts';
import { decodeAnswer, encodeAnswer } from '../../src/liveness/protocol.ts';

/** After how many seconds a member evicts a blocked newcomer that has not connected, if its other peer has this view. */
function secondsToEviction(view) {
  const core = new HealthCore(0, {
    link: (id) => ({
      connection: id === 'old' ? 1 : 0,
      hasIncoming: id === 'old',
      isBroken: false,
    }),
    hasJoined: () => true,
    dependsOn: () => false,
  });
  const answer = encodeAnswer({
    removals: 0,
    leaseMs: 1500,
    view: { standing: 'current', ...view },
  });
  core.tick(0);
  core.onJoin(0, 'old');
  core.onJoin(0, 'new');
  core.peer('new').onLate(0);
  for (let now = 100; now < 60_000; now += 100) {
    core.tick(now);
    core.onPolled(now, now);
    for (const action of core.actions.splice(0)) {
      if (action.type === 'evict') return Math.floor(now / 1000);
      if (action.type === 'probe') core.onProbed(now, action.id, 'accepted');
      if (action.type === 'ask' && action.id === 'old')
        core.holder.onAnswer('old', action.open, decodeAnswer(answer));
    }
  }
  return undefined;
}

test.each([
  ['has not heard of', 30, { ids: [], removed: [] }],
  ['knows', 30, { ids: ['new'], removed: [] }],
  ['has removed', 0, { ids: [], removed: ['new'] }],
])('a newcomer that the other peer %s gets %i s to connect', (_, seconds, view) => {
  expect(secondsToEviction(view)).toEqual(seconds);
});
