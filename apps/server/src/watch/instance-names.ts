import { BoundedMap } from '@ml/runtime/internal';
import { formatAddress } from '@ml/transport/internal';
import { withoutSuffix } from '../member/member-name.ts';
import { identityOf } from '../member/shared-settings.ts';
import type { Member } from './member-snapshots.ts';
import type { RingWatch } from './ring-watch.ts';

/** The live members of a large cluster, and those in the journal. */
const MAX_NAMES = 10_000;

/** The instance id of each gossip member. It outlasts both, because the journal does. */
export class InstanceNames {
  readonly #ids = new BoundedMap<string, string>(MAX_NAMES);

  /** The name under which the console and the commands show a member: its instance's id, or else its own. */
  of(memberName: string): string {
    return this.#ids.get(memberName) ?? memberName;
  }

  learn(members: readonly Member[], rings: readonly RingWatch[]): void {
    const unnamed = members.filter(({ name }) => !this.#ids.has(name));
    const instances = rings.flatMap(({ stored }) => stored.instances);
    const ids = new Set(instances.map(({ id }) => id));
    const byAddress = new Map(instances.map(({ addr, id }) => [addr, id]));
    for (const member of unnamed) {
      const { name, address } = member;
      const id =
        identityOf(member)?.id ??
        [name, withoutSuffix(name)].find((one) => ids.has(one)) ??
        byAddress.get(formatAddress(address));
      if (id) this.#ids.set(name, id);
    }
  }
}
