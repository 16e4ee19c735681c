import type { Member } from '@ml/gossip';
import { encodeUtf8, fnv1a } from '@ml/wire';

/**
 * The members that get this one's vectors in turn: those 1, 2, 4, … places after it in the cycle of neighbours (G-59). Every
 * distance is a sum of these, so one vector to each takes a heartbeat to all members, as in a dissemination barrier. Random
 * peers would need twice as many, and still miss a member now and then.
 */
export function vectorRoute(members: readonly Member[], self: Member): readonly Member[] {
  const cycle = members
    .map((member) => ({ member, place: fnv1a(encodeUtf8(member.name)) }))
    .sort((a, b) => a.place - b.place || (a.member.name < b.member.name ? -1 : 1));
  const own = cycle.findIndex(({ member }) => member.name === self.name);
  const route: Member[] = [];
  for (let distance = 1; own >= 0 && distance < cycle.length; distance *= 2) {
    const next = cycle[(own + distance) % cycle.length];
    if (next !== undefined) route.push(next.member);
  }
  return route;
}
