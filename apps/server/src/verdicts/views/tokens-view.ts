import type { RingSnapshot } from '../../watch/ring-watch.ts';

/** The answer of `/tokens`. The format is described in the schema. */
export function tokensBytes({ inspection }: RingSnapshot): Buffer {
  const { tokens, owners } = inspection.tokenOwners;
  const ids = Buffer.from(JSON.stringify(inspection.instances.map(({ id }) => id)));
  const ownersFrom = 4 + tokens.length * 4;
  const idsFrom = ownersFrom + tokens.length * 2;
  const bytes = Buffer.alloc(idsFrom + ids.length);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  view.setUint32(0, tokens.length, true);
  for (let i = 0; i < tokens.length; i++) {
    view.setUint32(4 + i * 4, tokens[i] ?? 0, true);
    view.setUint16(ownersFrom + i * 2, owners[i] ?? 0, true);
  }
  ids.copy(bytes, idsFrom);
  return bytes;
}
