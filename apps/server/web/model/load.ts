import type { InstanceView } from '../../src/contract/schema/instances.ts';

/** An instance with its load against an even share. */
export interface Load {
  readonly id: string;
  readonly zone: string;
  /** The share of all keys that it holds. */
  readonly holds: number;
  /** The share that it would hold if all of its zone (or ring) held the same. */
  readonly even: number;
  /** `holds` against `even`: 0.2 is a fifth more. */
  readonly excess: number;
}

/** How even the keys are spread. Instances without tokens are left out. */
export function loadsOf(
  instances: readonly Pick<InstanceView, 'id' | 'zone' | 'holds' | 'tokens'>[],
  zoneAware: boolean,
): readonly Load[] {
  const holders = instances.filter(({ tokens }) => tokens > 0);
  const groups = Map.groupBy(holders, ({ zone }) => (zoneAware ? zone : ''));
  return [...groups.values()].flatMap((group) => {
    const even = group.reduce((sum, { holds }) => sum + holds, 0) / group.length;
    return group.map(({ id, zone, holds }) => ({
      id,
      zone,
      holds,
      even,
      excess: even === 0 ? 0 : holds / even - 1,
    }));
  });
}

/** What an instance holds: `23% more than an even share`, or just `an even share`. */
export function excessWords(excess: number): string {
  const difference = moreOrLess(excess);
  return difference === '' ? 'an even share' : `${difference} than an even share`;
}

/** A difference in words: `23% more`, `11% less`; empty below half a percent. */
export function moreOrLess(difference: number): string {
  const whole = Math.round(Math.abs(difference) * 100);
  return whole === 0 ? '' : `${whole}% ${difference > 0 ? 'more' : 'less'}`;
}
