import { MlError } from '@ml/runtime';

/** Why bytes were refused. Metrics use it as a label, so the names do not change. */
export type WireReason =
  | 'empty'
  | 'truncated'
  | 'unknown_type'
  | 'msgpack_type'
  | 'msgpack_range'
  | 'msgpack_depth'
  | 'bad_utf8'
  | 'bad_crc'
  | 'bad_label'
  | 'bad_lzw'
  | 'bad_snappy'
  | 'bad_protobuf'
  | 'bad_algorithm'
  | 'compound_truncated'
  | 'nested_too_deep'
  | 'too_many_parts'
  | 'too_many_faults'
  | 'too_large'
  | 'encrypted'
  | 'not_encrypted'
  | 'wrong_key'
  | 'bad_vsn'
  | 'bad_addr'
  | 'bad_name'
  | 'bad_meta'
  | 'bad_count'
  | 'bad_length'
  | 'closed';

/**
 * A peer sent bytes that are malformed or unsupported. They changed nothing. Expected with foreign programs and
 * unreliable networks.
 */
export class WireError extends MlError<'ML_WIRE'> {
  /** The kind of fault. The message says more. */
  readonly reason: WireReason;

  constructor(reason: WireReason, message: string, options?: ErrorOptions) {
    super('ML_WIRE', message, options);
    this.reason = reason;
  }
}
