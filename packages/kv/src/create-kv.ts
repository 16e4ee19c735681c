import { checkOptions, isRecord, type OptionNames, optionRules } from '@ml/runtime';
import { KvOptionsError } from './errors.ts';
import { MemberlistKv } from './gossip/memberlist-kv.ts';
import {
  CODEC_LIST,
  type MemberlistKvOptions as CurrentOptions,
  memberlistKvDefaults,
} from './gossip/options.ts';
import {
  type AnyOptions,
  currentOptions,
  type DeprecatedOptions,
  type OldKv,
  type OldOptions,
} from './legacy/options.ts';

/** The dependencies of a gossiped store, and the settings that differ from their defaults. */
export interface MemberlistKvOptions extends CurrentOptions, DeprecatedOptions {}

const OPTIONS: OptionNames<MemberlistKvOptions> = {
  ...memberlistKvDefaults,
  name: true,
  codecs: true,
  runtime: true,
  transport: true,
  keyring: true,
  valuesFile: optionRules.withMethod('write', "the result of valuesFile() of '@ml/kv/node'"),
  dns: true,
  resolveHost: true,
  onEvent: optionRules.function,
  meta: true,
  ping: true,
  alive: true,
  startAfterFirstAnswer: true,
  mayBeUnlisted: true,
  metrics: true,
  gossip: true,
  pool: true,
  eventLoop: true,
  config: true,
  clusterRejoin: true,
  limits: true,
};

const DEPENDENCIES = {
  runtime: optionRules.runtime,
  transport: [isRecord, 'the result of await listen()'],
  codecs: CODEC_LIST,
};

/** @deprecated Pass the settings as options of their own, without `config`. */
export function createMemberlistKv(options: OldOptions): Promise<OldKv>;
/**
 * Starts a gossiped store, and contacts a few members. Joining continues in the background.
 * @throws {KvOptionsError | FastJoinError | GossipConfigError | ValuesFileError}
 */
export function createMemberlistKv(options: MemberlistKvOptions): Promise<MemberlistKv>;
export async function createMemberlistKv(options: AnyOptions): Promise<MemberlistKv> {
  const kv = newStore('createMemberlistKv', options);
  await kv.start();
  return kv;
}

/** @deprecated Pass the settings as options of their own, without `config`. */
export function prepareMemberlistKv(options: OldOptions): OldKv;
/**
 * Creates a store without starting it: it neither listens nor sends. Its clients can already be used; they wait for
 * {@link MemberlistKv.start}.
 * @throws {KvOptionsError} when the name is empty
 */
export function prepareMemberlistKv(options: MemberlistKvOptions): MemberlistKv;
export function prepareMemberlistKv(options: AnyOptions): MemberlistKv {
  return newStore('prepareMemberlistKv', options);
}

function newStore(where: string, options: AnyOptions): MemberlistKv {
  const { runtime, transport, codecs } = options;
  checkOptions(where, { runtime, transport, codecs }, DEPENDENCIES, {
    refuse: (message) => new KvOptionsError(message),
    requiresAll: true,
  });
  checkOptions(where, options, OPTIONS, runtime.log);
  return new MemberlistKv(currentOptions(where, options));
}
