const MINUTE_MS = 60_000;

export const SCENARIOS = ['trouble', 'healthy', 'leaving', 'alone', 'no-keys', 'lost'] as const;

/** What the simulated cluster goes through. */
export type Scenario = (typeof SCENARIOS)[number];

/** What can happen to an instance. */
export interface Faults {
  move(id: string, state: 'ACTIVE' | 'LEAVING'): void;
  /** Ends its heartbeats. */
  silence(id: string): void;
  suspect(id: string, by: string): void;
  refute(id: string): void;
  declareDead(id: string, by: string): void;
}

/** Something that happens, and how long before the console is opened. */
export type Event = readonly [agoMs: number, run: (cluster: Faults) => void];

/** The events of a scenario. `zones` has the names of the ingesters in each zone. */
export function eventsOf(
  scenario: Scenario,
  zones: readonly (readonly string[])[],
): readonly Event[] {
  const [a = [], b = a, c = a] = zones;
  if (scenario === 'alone') return [];
  if (scenario === 'leaving') return rollout(b, 6 * MINUTE_MS, 6 * MINUTE_MS).slice(0, -1);
  const isLarge = a.length > 40;
  const accuser = a[1] ?? '';
  const calm = [
    ...rollout(c, 55 * MINUTE_MS, 20 * MINUTE_MS),
    ...doubt(a.at(-3) ?? '', accuser, 30 * MINUTE_MS),
    ...doubt(c.at(-1) ?? '', accuser, 9 * MINUTE_MS),
  ];
  if (scenario !== 'trouble' && scenario !== 'lost') return calm;
  const hanging = isLarge ? a.slice(12, 13) : b.slice(7, 8);
  return [
    ...calm,
    ...crash(isLarge ? b.slice(40, 46) : b.slice(3, 4), accuser, 14.5 * MINUTE_MS),
    ...hanging.map((id): Event => [3.5 * MINUTE_MS, (cluster) => cluster.silence(id)]),
    ...(scenario === 'lost' ? crash(a.slice(0, 2), c[2] ?? '', 4 * MINUTE_MS) : []),
  ];
}

function rollout(ids: readonly string[], agoMs: number, lastsMs: number): readonly Event[] {
  const stepMs = lastsMs / ids.length;
  return ids.flatMap((id, i): readonly Event[] => [
    [agoMs - i * stepMs, (cluster) => cluster.move(id, 'LEAVING')],
    [agoMs - i * stepMs - Math.min(70_000, 0.8 * stepMs), (cluster) => cluster.move(id, 'ACTIVE')],
  ]);
}

function doubt(id: string, by: string, agoMs: number): readonly Event[] {
  return [
    [agoMs, (cluster) => cluster.suspect(id, by)],
    [agoMs - 2000, (cluster) => cluster.refute(id)],
  ];
}

function crash(ids: readonly string[], by: string, agoMs: number): readonly Event[] {
  return ids.flatMap((id): readonly Event[] => [
    [agoMs + 5000, (cluster) => cluster.silence(id)],
    [agoMs, (cluster) => cluster.suspect(id, by)],
    [agoMs - 18_000, (cluster) => cluster.declareDead(id, by)],
  ]);
}
