export { crc32 } from './crc32.ts';
export { WireError, type WireReason } from './errors.ts';
export { fnv1, fnv1a } from './fnv.ts';

export { ProtobufReader } from './protobuf-reader.ts';
export { ProtobufWriter } from './protobuf-writer.ts';
export { type SnappyDecodeOptions, snappyDecode, snappyEncode } from './snappy.ts';
export { decodeUtf8, encodeUtf8 } from './utf8.ts';
export { decodeZoneMeta, type ZoneRouting } from './zone-meta.ts';
