import type { Setting } from '../contract/schema/cluster.ts';
import type { Sourced } from '../products/product.ts';
import type { RingRules } from '../watch/ring-rules.ts';
import type { ClusterSnapshot } from './snapshot.ts';

/** The settings that a ring is judged by. Those that mean nothing to it are left out. */
export function settingsOf(rules: RingRules): readonly Setting[] {
  const hasKeys = rules.strategy.value !== 'list';
  const row = <T>(
    name: Setting['name'],
    setting: Sourced<T> | undefined,
    show: (value: T) => string = String,
  ) => {
    const value = setting === undefined ? '' : show(setting.value);
    return setting && value !== '' ? [{ name, ...setting, value }] : [];
  };
  return [
    ...(hasKeys ? row('replication factor', rules.factor) : []),
    ...(hasKeys ? row('zone awareness', rules.zones, (isOn) => (isOn ? 'on' : 'off')) : []),
    ...row('excluded zones', rules.excludedZones),
    ...row('heartbeat timeout', rules.timeoutMs, duration),
    ...row('heartbeat period', rules.periodMs, duration),
    ...(hasKeys ? row('operation', rules.operation) : []),
    ...row('strategy', rules.strategy),
    ...row('key hash', rules.hash, (hash) => hash ?? ''),
    ...row('tenant shard size', rules.shardSize, (size) => (size > 0 ? `${size}` : '')),
  ];
}

/** The assumed settings that could change what is said of the ring's health now. */
export function assumptionsOf({ ring: { rules }, observed }: ClusterSnapshot): readonly Setting[] {
  const { instances } = observed.inspection;
  if (instances.length === 0) return [];
  // Operations differ only in how they treat instances that are not ACTIVE.
  const isCalm = instances.every(({ state }) => state === 'ACTIVE');
  return settingsOf(rules).filter(
    ({ name, source }) =>
      source === 'assumed' &&
      name !== 'heartbeat period' &&
      name !== 'key hash' &&
      !(name === 'operation' && isCalm),
  );
}

/** One sentence that names the assumptions and the flags that settle them. Undefined if there are none. */
export function assumptionText(assumed: readonly Setting[]): string | undefined {
  if (assumed.length === 0) return undefined;
  const values = assumed.map(({ name, value }) => `${name} ${value}`).join(', ');
  const ways = assumed.map(({ origin = '' }) => origin.split(' or '));
  const first = [...new Set(ways.map(([way]) => way))].join(' and ');
  const second = ways.every((way) => way.length > 1) ? ways.map(([, way]) => way) : [];
  const other = second.length > 0 ? `, or with ${second.join(' ')}` : '';
  return `Assumed: ${values}. To settle ${assumed.length > 1 ? 'them' : 'it'}, start this node with ${first}${other}.`;
}

function duration(ms: number): string {
  return ms > 0 && ms % 60_000 === 0 ? `${ms / 60_000}m` : `${ms / 1000}s`;
}
