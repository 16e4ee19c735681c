import { kindOf } from '@ml/runtime/internal';
import {
  describeIssues,
  isStandardSchema,
  type SchemaResult,
  type StandardSchema,
} from '../encoding/standard-schema.ts';
import { MessageDataError } from '../errors.ts';
import type { ClusterMember } from '../members/members.ts';
import type { MessageHandler, Messages, RequestOptions, Subscription } from './messages.ts';

/** A Standard Schema that accepts `Input` and gives `Output`. They differ if it has defaults or transforms. */
export type TopicSchema<Input, Output = Input> = StandardSchema<Output> & {
  readonly '~standard': { readonly types?: { readonly input: Input } | undefined };
};

/**
 * A topic with types. Its methods are those of `Cluster`, without the topic's name.
 *
 * The receiver validates what arrives, and its handler gets the schema's output. The sender validates too, and throws a
 * `MessageDataError`; `send`, `broadcast` and `publish` can do so only if the schema is synchronous.
 */
export interface Topic<Input, Output = Input, AnswerInput = unknown, Answer = AnswerInput> {
  handle(
    handler: (data: Output, from: ClusterMember) => AnswerInput | PromiseLike<AnswerInput>,
  ): Disposable;
  send(to: ClusterMember, data: Input): boolean;
  broadcast(data: Input): void;
  request(to: ClusterMember, data: Input, options?: RequestOptions): Promise<Answer>;
  ask(key: string, data: Input, options?: RequestOptions): Promise<Answer>;
  subscribe(listener: (data: Output, from: ClusterMember) => unknown): Promise<Subscription>;
  publish(data: Input): void;
  subscribers(): readonly ClusterMember[];
}

interface TopicOptions<Output, Answer> {
  readonly name: string;
  readonly schema: StandardSchema<Output>;
  readonly answer: StandardSchema<Answer> | undefined;
  readonly messages: Messages;
  readonly owner: (key: string) => ClusterMember;
}

/** @throws {TypeError} when the name, a schema or a handler has the wrong type */
export function typedTopic<Input, Output, AnswerInput, Answer>(
  options: TopicOptions<Output, Answer>,
): Topic<Input, Output, AnswerInput, Answer> {
  const { name, messages, owner } = options;
  if (typeof name !== 'string') {
    throw new TypeError(`topic: the name is ${kindOf(name)}; use a string`);
  }
  const parseData = parser(options.schema, `the data for ${JSON.stringify(name)}`);
  const parseAnswer =
    options.answer && parser(options.answer, `the answer for ${JSON.stringify(name)}`);
  const check = (data: Input): Input => {
    const parsed = parseData(data);
    // An asynchronous schema fails too late for the caller. The receiver logs the invalid data.
    if (parsed instanceof Promise) parsed.catch(() => {});
    return data;
  };
  const request = async (to: () => ClusterMember, data: Input, limits?: RequestOptions) => {
    const parsed = parseData(data);
    if (parsed instanceof Promise) await parsed;
    const answer = await messages.request(to(), name, data, limits);
    // Without a schema for the answer, its type is `unknown`.
    return parseAnswer === undefined ? (answer as Answer) : await parseAnswer(answer);
  };
  const parsing = (
    method: string,
    handler: (data: Output, from: ClusterMember) => unknown,
  ): MessageHandler => {
    if (typeof handler !== 'function') {
      throw new TypeError(`${method}: the handler is ${kindOf(handler)}; use a function`);
    }
    const parse = inOrder(parseData);
    return (data, from) => {
      const parsed = parse(data);
      return parsed instanceof Promise
        ? parsed.then((value) => handler(value, from))
        : handler(parsed, from);
    };
  };
  return {
    handle: (handler) => messages.handle(name, parsing('handle', handler)),
    subscribe: async (listener) => await messages.subscribe(name, parsing('subscribe', listener)),
    publish: (data) => messages.publish(name, check(data)),
    subscribers: () => messages.subscribers(name),
    send: (to, data) => messages.send(to, name, check(data)),
    broadcast: (data) => messages.broadcast(name, check(data)),
    request: (to, data, limits) => request(() => to, data, limits),
    ask: (key, data, limits) => request(() => owner(key), data, limits),
  };
}

type Parse<T> = (value: unknown) => T | Promise<T>;

function parser<T>(schema: StandardSchema<T>, what: string): Parse<T> {
  if (!isStandardSchema(schema)) {
    throw new TypeError(`${what} needs a Standard Schema, such as one of zod, valibot or arktype`);
  }
  const valueOrThrow = (result: SchemaResult<T>): T => {
    if (result.issues === undefined) return result.value;
    throw new MessageDataError(`${what} does not fit its schema: ${describeIssues(result.issues)}`);
  };
  return (value) => {
    const result = schema['~standard'].validate(value);
    return 'then' in result ? Promise.resolve(result).then(valueOrThrow) : valueOrThrow(result);
  };
}

/** Keeps messages in order although an asynchronous schema takes longer for some. */
function inOrder<T>(parse: Parse<T>): Parse<T> {
  let last: Promise<unknown> | undefined;
  return (value) => {
    const parsed = last === undefined ? parse(value) : last.then(() => parse(value));
    if (parsed instanceof Promise) last = parsed.catch(() => {});
    return parsed;
  };
}
