export { concatBytes, sameBytes, toBytes } from './bytes.ts';
export { crc32 } from './crc32.ts';
export { WireError, type WireReason } from './errors.ts';
export { fnv1, fnv1a } from './fnv.ts';
export { lzwDecode, lzwEncode } from './lzw.ts';
export { md5 } from './md5.ts';
export { ProtobufReader } from './protobuf-reader.ts';
export { ProtobufWriter } from './protobuf-writer.ts';
export { type SnappyDecodeOptions, snappyDecode, snappyEncode } from './snappy.ts';
export {
  compareUtf8,
  decodeUtf8,
  encodeUtf8,
  utf8Length,
} from './utf8.ts';
export { decodeZoneMeta, encodeZoneMeta, MAX_ZONE_BYTES, type ZoneRouting } from './zone-meta.ts';
