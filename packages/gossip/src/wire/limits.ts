/** The largest messages that this member decodes. Larger ones are ignored. */
export interface WireLimits {
  /** Bytes of a member's name. Default 1,024. */
  readonly maxNameBytes: number;
  /** Bytes of a member's metadata. Default 512, the limit of the protocol. */
  readonly maxMetaBytes: number;
  /** Bytes of one packet after decompression. Default 12 MiB, because members compress packets of up to 10 MiB. */
  readonly maxPacketBytes: number;
  /** Messages in one packet. Default 4,096. */
  readonly maxPacketParts: number;
  /**
   * The most compound and compress messages that may be nested around one message of a packet. Only one of them can be
   * a compress message. Default 4.
   */
  readonly maxPacketDepth: number;
  /** Bytes of a compressed message on a stream, before decompression. Default 20 MiB. */
  readonly maxCompressedBytes: number;
  /** Bytes of a message on a stream, after decompression. Default 40 MiB. */
  readonly maxStreamBytes: number;
  /** Members in one push/pull. Default 32,768. */
  readonly maxRecords: number;
  /** Bytes of the application's state in a push/pull, and of a user message on a stream. Default 20 MiB. */
  readonly maxUserBytes: number;
}

/** The limits of newer versions of memberlist. Where memberlist has no limit, the value is our own. */
export const DEFAULT_WIRE_LIMITS: WireLimits = {
  maxNameBytes: 1024,
  maxMetaBytes: 512,
  maxPacketBytes: 12 * 1024 * 1024,
  maxPacketParts: 4096,
  maxPacketDepth: 4,
  maxCompressedBytes: 20 * 1024 * 1024,
  maxStreamBytes: 40 * 1024 * 1024,
  maxRecords: 32_768,
  maxUserBytes: 20 * 1024 * 1024,
};
