import type { Listed } from './missing.ts';

/** The health of an instance, combining ring and gossip. The last two are those of missing instances. */
export type Condition = 'active' | 'suspected' | 'moving' | 'silent' | 'gone' | 'crashed' | 'left';

/** How much a condition matters: `bad` needs attention, `warn` may, `move` is on its way, `ok` is quiet. */
export type Tone = 'ok' | 'move' | 'warn' | 'bad';

const TONES: Readonly<Record<Condition, Tone>> = {
  active: 'ok',
  moving: 'move',
  suspected: 'warn',
  silent: 'bad',
  gone: 'bad',
  crashed: 'bad',
  left: 'warn',
};

/** What is needed to determine the condition of an instance. */
export type Conditioned = Pick<Listed, 'ring' | 'gossip' | 'evidence' | 'crashed' | 'missing'>;

export function conditionOf({ ring, gossip, evidence, crashed, missing }: Conditioned): Condition {
  if (missing !== undefined) return missing;
  // Gossip notices a dead process long before its last heartbeat is too old.
  if (crashed || gossip?.state === 'dead' || gossip?.state === 'left') return 'gone';
  if (!ring.healthy || evidence === 'overdue') return 'silent';
  if (ring.state !== 'ACTIVE') return 'moving';
  return gossip?.state === 'suspect' || evidence === 'unconfirmed' ? 'suspected' : 'active';
}

export function toneOf(instance: Conditioned): Tone {
  return TONES[conditionOf(instance)];
}

const STATE_WORDS: Readonly<Record<string, string>> = {
  LEAVING: 'Leaving',
  JOINING: 'Joining',
  PENDING: 'Starting',
  LEFT: 'Left',
};

/** The condition in a word or two, as tables show it. */
export function conditionWord(instance: Conditioned): string {
  const condition = conditionOf(instance);
  switch (condition) {
    case 'active':
      return 'Active';
    case 'suspected':
      return instance.evidence === undefined ? 'Suspected' : 'Unconfirmed';
    case 'moving':
      return STATE_WORDS[instance.ring.state] ?? instance.ring.state;
    case 'silent':
      return 'No heartbeat';
    case 'gone':
      return 'Gone';
    case 'crashed':
    case 'left':
      return 'Missing';
    default:
      return condition satisfies never;
  }
}
