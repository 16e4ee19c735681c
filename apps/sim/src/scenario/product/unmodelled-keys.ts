import { isRecord } from '@ml/runtime/internal';
import { type ConfigTree, leavesOf } from '../config-tree.ts';

/** The last part of a key or flag that is about joining, readiness, leaving or forgetting. */
const OF_LIFECYCLE =
  /forget|read(y|iness)|(^|_)(re)?join|unregister|(shutdown_delay|prepare_.*(shutdown|downscale))|stability|observe_period|final_sleep|derived_tokens|min_partition_owners|inactive_partition|wait_active|remove_owner|consumer_lag|warmup/;
/** A running configuration lists every setting, and these values turn one off. */
const OFF = /^(false|0|0s|null|)$/;
/** What the simulation replaces on purpose. */
const SEEDS = /^memberlist\.join(_members)?$/;

/**
 * The settings of a product's configuration that change how a process joins, gets ready or is forgotten, as dotted paths.
 * @param components only the blocks of these count, and those that all share.
 */
export function lifecycleKeysIn(
  tree: ConfigTree,
  components: readonly string[],
): readonly (readonly string[])[] {
  const blocks = ['memberlist', 'common', 'ingest_storage', 'ingest', ...components.map(snake)];
  return leavesOf(tree).flatMap(([keys, value]) => {
    const parts = keys.flatMap((key) => key.split('.')).map(snake);
    const isSet = Array.isArray(value)
      ? value.length > 0
      : !isRecord(value) && !OFF.test(`${value}`);
    const matters =
      isSet &&
      (parts.length === 1 || blocks.includes(parts[0] ?? '')) &&
      OF_LIFECYCLE.test(parts.at(-1) ?? '') &&
      !SEEDS.test(parts.join('.'));
    return matters ? [keys] : [];
  });
}

function snake(name: string): string {
  return name.replaceAll('-', '_');
}
