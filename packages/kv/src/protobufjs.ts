export type { MessageField, MessageFields } from './codecs/message.ts';
export {
  type MessageCodec,
  type MessageCodecOptions,
  type MessageValue,
  messageCodec,
} from './codecs/message.ts';
