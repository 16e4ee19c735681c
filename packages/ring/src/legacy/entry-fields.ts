import type { Lifecycler as Current } from '../lifecycle/types.ts';
import type { InstanceDesc } from '../model/instance.ts';
import type { KnownInstanceState } from '../model/instance-state.ts';

const ENTRY_FIELDS = [
  'id',
  'tokens',
  'readOnly',
  'readOnlyUpdatedUnixS',
  'registeredUnixS',
] as const;

/** @deprecated Use `Lifecycler` of `@ml/ring/lifecycle`, which has these fields in `entry`. */
export interface BasicLifecycler
  extends Pick<InstanceDesc, (typeof ENTRY_FIELDS)[number]>,
    Pick<Current, 'changeState' | 'changeReadOnly' | 'close'>,
    AsyncDisposable {
  readonly state: KnownInstanceState;
}

/** Adds the fields of `entry` to a lifecycler, where the first release had them. */
export function withEntryFields<T extends Current>(inner: T): T & BasicLifecycler {
  for (const field of ENTRY_FIELDS)
    Object.defineProperty(inner, field, { get: () => inner.entry[field] });
  const get = (): KnownInstanceState =>
    inner.entry.state === 'UNKNOWN' ? 'PENDING' : inner.entry.state;
  // The compiler does not follow defineProperty.
  return Object.defineProperty(inner, 'state', { get }) as T & BasicLifecycler;
}
