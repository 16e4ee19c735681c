import { counterCodec } from '../codecs/counter.ts';
import { resetsCodec } from '../counters/reset-shares.ts';
import { ephemeralCodec } from '../ephemeral/codec.ts';
import { valuesCodec } from '../values/codec.ts';

/** Whether a codec is that of plain values, ephemeral values or counters. No Grafana product has one of these. */
export function isPrivateCodec(id: string): boolean {
  return [valuesCodec, counterCodec, resetsCodec, ephemeralCodec].some((codec) => codec.id === id);
}
