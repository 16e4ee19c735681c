import { isRecord } from '@ml/runtime/internal';
import {
  type Check,
  finite,
  flag,
  integer,
  list,
  oneOf,
  optional,
  shape,
  text,
} from '../encoding/shape.ts';
import { STAGES } from './core/configuration.ts';
import type { Message } from './core/messages.ts';

/** The checks of what an application puts into messages. */
export interface PayloadChecks {
  readonly update: Check;
  readonly request: Check;
  readonly reply: Check;
}

interface PayloadCodec {
  encode(payload: object): object;
  /** Gets only what has passed its check. */
  decode(wire: object): object;
}

/** For an application whose payloads have another form on the wire. */
export type PayloadCodecs = Readonly<Record<keyof PayloadChecks, PayloadCodec>>;

/** The fields that have another name on the wire. Those names are part of the wire format. */
const WIRE_FIELDS = {
  incarnation: 'life',
  configuration: 'roll',
  index: 'version',
  commitIndex: 'settled',
  previous: 'base',
  entry: 'change',
  outsiders: 'unproven',
  wasOutnumbered: 'writtenOff',
  isPreVote: 'isTrial',
  canQuiesce: 'canRest',
};
const SAME_FIELDS =
  `type group term stage parent address past late isOneWay snapshot position hasDocument names
  members id listed voter established provenFrom canCommit`.split(/\s+/);
const WIRE_TYPES = {
  requestVote: 'poll',
  timeoutNow: 'handover',
  commit: 'settled',
  reply: 'refusal',
};

const toWireField = new Map(Object.entries(WIRE_FIELDS));
const toWireType = new Map(Object.entries(WIRE_TYPES));
const fromWireType = new Map([...toWireType].map(([type, wire]) => [wire, type]));
const fromWireField = new Map([
  ...SAME_FIELDS.map((name) => [name, name] as const),
  ...[...toWireField].map(([name, wire]) => [wire, name] as const),
]);

const peer = { id: text, incarnation: integer, address: text, listed: flag };
const configuration = shape({
  stage: oneOf(STAGES),
  parent: text,
  members: list(shape({ ...peer, voter: flag })),
  outsiders: list(shape({ ...peer, wasOutnumbered: flag })),
  established: flag,
  provenFrom: finite,
});
const position = { term: integer, index: integer };
const header = { group: text, term: integer, incarnation: integer };

/** On the wire, the fields of a `payload` stand beside those of the object that holds it. */
export function encode(message: Message, codecs?: PayloadCodecs): unknown {
  return toWire(message, codecs?.[payloadKindOf(message.type)]);
}

/** Returns a function that reads a message of another process, or gives `undefined` if it is malformed. */
export function decoder(
  { update, request, reply }: PayloadChecks,
  codecs?: PayloadCodecs,
): (data: unknown) => Message | undefined {
  const snapshot = shape({ ...position, configuration, payload: update });
  const checks: Readonly<Record<Message['type'], Check>> = {
    beacon: shape({ ...header, stage: oneOf(STAGES), parent: text }),
    join: shape({ ...header, address: text, past: optional(snapshot) }),
    append: shape({
      ...header,
      previous: shape(position),
      index: integer,
      entry: optional(shape({ configuration: optional(configuration), payload: update })),
      commitIndex: integer,
      late: list(text),
      isOneWay: optional(flag),
    }),
    commit: shape({ ...header, index: integer }),
    snapshot: shape({ ...header, snapshot }),
    ack: shape({
      ...header,
      index: integer,
      canQuiesce: optional(flag),
      canCommit: optional(flag),
    }),
    requestVote: shape({ ...header, isPreVote: flag, position: shape(position) }),
    vote: shape({ ...header, isPreVote: flag }),
    timeoutNow: shape(header),
    request: shape({ ...header, payload: request }),
    reply: shape({ ...header, payload: reply }),
    leave: shape(header),
    release: shape(header),
    seek: shape({ incarnation: integer, hasDocument: flag, position: optional(shape(position)) }),
    bye: shape({}),
    forget: shape({ names: list(text) }),
  };
  const byType = new Map<unknown, Check>(Object.entries(checks));
  return (data) => {
    const message = fromWire(data);
    const isValid = isRecord(message) && byType.get(message['type'])?.(message) === true;
    if (!isValid) return undefined;
    const valid = message as unknown as Message;
    const holder: { payload: object } | undefined = payloadHolderOf(valid);
    if (holder !== undefined && codecs !== undefined)
      holder.payload = codecs[payloadKindOf(valid.type)].decode(holder.payload);
    return valid;
  };
}

function payloadKindOf(type: Message['type']): keyof PayloadChecks {
  return type === 'request' || type === 'reply' ? type : 'update';
}

function payloadHolderOf(message: Message): { readonly payload: object } | undefined {
  if (message.type === 'append') return message.entry;
  if (message.type === 'snapshot') return message.snapshot;
  if (message.type === 'join') return message.past;
  return message.type === 'request' || message.type === 'reply' ? message : undefined;
}

function toWire(value: unknown, codec?: PayloadCodec): unknown {
  if (Array.isArray(value)) return value.map((item) => toWire(item));
  if (!isRecord(value)) return value;
  const wire: Record<string, unknown> = {};
  for (const name in value) {
    const field = value[name];
    if (name === 'payload') Object.assign(wire, codec?.encode(Object(field)) ?? field);
    else if (name === 'type') wire[name] = toWireType.get(String(field)) ?? field;
    else wire[toWireField.get(name) ?? name] = toWire(field, codec);
  }
  return wire;
}

function fromWire(wire: unknown): unknown {
  if (Array.isArray(wire)) return wire.map(fromWire);
  if (!isRecord(wire)) return wire;
  const value: Record<string, unknown> = {};
  let payload: Record<string, unknown> | undefined;
  for (const wireName in wire) {
    const field = wire[wireName];
    const name = fromWireField.get(wireName);
    if (name === 'type' && typeof field === 'string')
      value[name] = fromWireType.get(field) ?? field;
    else if (name !== undefined) value[name] = fromWire(field);
    else {
      payload ??= {};
      payload[wireName] = field;
    }
  }
  if (payload !== undefined) value['payload'] = payload;
  return value;
}
