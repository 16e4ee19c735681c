import { expect } from 'vitest';

import { eventually } from './eventually.ts';
import type { GoPeer } from './go-peer.ts';

/** Waits until exactly these instances are ACTIVE in the peer's ring. */
export async function seesOnlyActive(peer: GoPeer, ids: readonly string[]): Promise<void> {
  await eventually(
    async () => {
      const active = (await peer.ring()).filter((i) => i.state === 'ACTIVE').map((i) => i.id);
      expect(active).toEqual(ids);
    },
    { what: `${peer.name} sees ${ids.join(', ')} active` },
  );
}
