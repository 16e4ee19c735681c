import { decodeKeyValuePair, splitPairs } from '@ml/kv/wire';
import { createRingCodec } from '@ml/ring/internal';
import { MlError } from '@ml/runtime';
import { isMemberOf } from '../member/member-name.ts';
import type { Problem } from './problems.ts';

/** Heartbeats are this new, unless a clock is wrong. The heartbeat timeout of dskit. */
const TOLERANCE_S = 60;

/** The longest heartbeat period of the Grafana products: that of Mimir under its Helm chart. */
const LONGEST_PERIOD_S = 120;

const rings = createRingCodec();

/** Heartbeats of live members in a full state, in seconds from now. Those in the past are below 0. */
export type HeartbeatAges = ReadonlyMap<string, number>;

/** Reads the heartbeats in the rings of a full state. What is no ring is skipped. */
export function heartbeatsIn(
  state: Uint8Array,
  { alive, nowUnixMs }: { readonly alive: readonly string[]; readonly nowUnixMs: number },
): HeartbeatAges {
  const ages = new Map<string, number>();
  for (const bytes of splitPairs(state).pairs) {
    for (const { id, heartbeatUnixS } of instancesIn(bytes)) {
      const isAlive = alive.some((name) => isMemberOf(name, id));
      const age = heartbeatUnixS - nowUnixMs / 1000;
      if (isAlive && heartbeatUnixS > 0) ages.set(id, Math.max(age, ages.get(id) ?? age));
    }
  }
  return ages;
}

/** Says whose clock is wrong, if one is. Needs the heartbeat of one member at least. */
export function clockProblem(ages: HeartbeatAges): Problem | undefined {
  const wrong = [...ages].filter(
    ([, age]) => age > TOLERANCE_S || age < -TOLERANCE_S - LONGEST_PERIOD_S,
  );
  const [first] = wrong;
  if (first === undefined) return undefined;
  const fix = 'Let NTP set the clocks of all machines.';
  if (wrong.length * 2 > ages.size) {
    const sorted = wrong.map(([, age]) => age).sort((a, b) => a - b);
    const off = sorted[sorted.length >> 1] ?? 0;
    const cause = `the clock of this machine is ${span(off)} ${off > 0 ? 'behind' : 'ahead of'} those of the members`;
    return { type: 'clock', cause, fix };
  }
  const [id, age] = first;
  const cause = `the clock of ${id} is ${span(age)} ${age > 0 ? 'ahead' : 'behind, or it has stopped its heartbeats'}`;
  return { type: 'clock', cause, fix };
}

function instancesIn(bytes: Uint8Array): readonly { id: string; heartbeatUnixS: number }[] {
  try {
    const { codec, value } = decodeKeyValuePair(bytes);
    return codec === rings.id ? rings.decode(value).instances : [];
  } catch (error) {
    if (MlError.is(error)) return [];
    throw error;
  }
}

/** A time without its sign: `90 s`, `60 min`. */
export function span(seconds: number): string {
  const s = Math.round(Math.abs(seconds));
  return s < 120 ? `${s} s` : `${Math.round(s / 60)} min`;
}
