import { decodeZoneMeta } from '@ml/gossip';
import type { HistoryMessage, KvStatus } from '@ml/kv/internal';
import { rfc3339, UNSET_TIME } from '../contract/time.ts';

/** The numbers of the states in memberlist. */
const STATE_NUMBERS = { alive: 0, suspect: 1, dead: 2, left: 3 } as const;

/** The JSON of `/memberlist`, with the fields of the same page in dskit. S-10 */
export function memberlistJson(status: KvStatus): object {
  const self = status.members.find(({ name }) => name === status.name);
  const { zone, role } = decodeZoneMeta(self?.meta ?? new Uint8Array(0));
  return {
    Now: rfc3339(status.nowUnixMs),
    Memberlist: {},
    SortedMembers: status.members.map((member) => ({
      Name: member.name,
      Addr: member.address.host,
      Port: member.address.port,
      Meta: member.meta.length === 0 ? null : Buffer.from(member.meta).toString('base64'),
      State: STATE_NUMBERS[member.state],
      PMin: member.protocol.pMin,
      PMax: member.protocol.pMax,
      PCur: member.protocol.pCur,
      DMin: member.protocol.dMin,
      DMax: member.protocol.dMax,
      DCur: member.protocol.dCur,
    })),
    Store: Object.fromEntries(
      status.store.map((entry) => [
        entry.key,
        {
          Version: entry.version,
          CodecID: entry.codecId,
          Deleted: entry.deleted,
          UpdateTime: entry.updateUnixMs === undefined ? UNSET_TIME : rfc3339(entry.updateUnixMs),
        },
      ]),
    ),
    StoreSizes: Object.fromEntries(status.store.map(({ key, sizeBytes }) => [key, sizeBytes])),
    TotalStoreSize: status.store.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    ZoneAwareRouting: { Enabled: zone !== '', Zone: zone, Role: role },
    MessageHistoryBufferBytes: status.messageHistoryBufferBytes,
    SentMessages: messagesJson(status.sentMessages),
    ReceivedMessages: messagesJson(status.receivedMessages),
  };
}

/** dskit writes `null` for an empty list of messages. S-10 */
function messagesJson(messages: readonly HistoryMessage[]): readonly object[] | null {
  return messages.length === 0 ? null : messages.map(messageJson);
}

function messageJson(message: HistoryMessage): object {
  const { key, value, codec, deleted, updateTimeMillis } = message.pair;
  return {
    ID: message.id,
    Time: rfc3339(message.unixMs),
    Size: message.sizeBytes,
    Pair: {
      ...(key !== '' && { key }),
      ...(value.length > 0 && { value: Buffer.from(value).toString('base64') }),
      ...(codec !== '' && { codec }),
      ...(deleted && { deleted }),
      ...(updateTimeMillis !== undefined && { update_time_millis: updateTimeMillis }),
    },
    Version: message.version,
    Changes: message.changes.length === 0 ? null : message.changes,
  };
}
