// One module, because every program that imports the package loads it.
import type { Registerer } from '@ml/metrics';
import { callHandler, type Logger, warnUnknownOptions, withoutUndefined } from '@ml/runtime';
import * as settings from '../config.ts';
import { checkGossipConfig as checkCurrentConfig } from '../config-check.ts';
import * as identities from '../core/identity.ts';
import type * as delegates from '../delegate.ts';
import { GossipConfigError } from '../errors.ts';
import type { Member, MemberEvent } from '../events.ts';
import * as current from '../memberlist.ts';
import * as metrics from '../metrics.ts';

export type { GossipGauges, GossipMetrics, RejectReason } from '../metrics.ts';

interface OldSettings {
  /** @deprecated Use `defaultPort`. */
  readonly bindPort: number;
  /** @deprecated Use `retransmitFactor`. */
  readonly retransmitMult: number;
  /** @deprecated Use `skipLabelCheck`. */
  readonly skipInboundLabelCheck: boolean;
}

/** Settings of the gossip protocol. Start from one of {@link gossipPresets}. */
export interface GossipConfig extends settings.GossipConfig, Partial<OldSettings> {}

/** Settings of either release. */
export type AnyConfig = Partial<Omit<GossipConfig, 'limits'>> & {
  readonly limits?: Partial<settings.GossipLimits>;
};

/** Class accessors are the only members that the compiler leaves out of a spread, as JavaScript does with these. */
declare class HiddenSettings implements OldSettings {
  /** @deprecated Use `defaultPort`. */
  get bindPort(): number;
  /** @deprecated Use `retransmitFactor`. */
  get retransmitMult(): number;
  /** @deprecated Use `skipLabelCheck`. */
  get skipInboundLabelCheck(): boolean;
  /** Never present: tells a preset from settings that use the old names. */
  get isPreset(): true | undefined;
}

type Preset = settings.GossipConfig & HiddenSettings;

/** The defaults of memberlist for a LAN, a WAN and loopback, and those of dskit. */
export const gossipPresets: { readonly [Name in keyof typeof settings.gossipPresets]: Preset } = {
  lan: presetOf(settings.gossipPresets.lan),
  wan: presetOf(settings.gossipPresets.wan),
  local: presetOf(settings.gossipPresets.local),
  dskit: presetOf(settings.gossipPresets.dskit),
};

/** The old names are not enumerable, so a copy has only those that the caller sets. */
function presetOf(config: settings.GossipConfig): Preset {
  return Object.defineProperties(
    { ...config },
    {
      bindPort: { value: config.defaultPort },
      retransmitMult: { value: config.retransmitFactor },
      skipInboundLabelCheck: { value: config.skipLabelCheck },
    },
  ) as Preset;
}

/** Carries the metadata, messages and state of an application. Its methods must not call the memberlist. */
export interface Delegate
  extends Omit<delegates.Delegate, 'localMeta'>,
    Partial<Pick<delegates.Delegate, 'localMeta'>> {
  /** @deprecated Use `localMeta`. */
  nodeMeta?(maxBytes: number): Uint8Array;
}

/** @deprecated Use the `conflicted` event. */
export interface ConflictDelegate {
  onConflict(existing: Member, other: Member): void;
}

/** The hooks of an application. */
export interface Delegates extends Omit<delegates.Delegates, 'delegate'> {
  readonly delegate?: Delegate;
  /** @deprecated Use the `conflicted` event. */
  readonly conflict?: ConflictDelegate;
}

/** Options of {@link createMemberlist}. */
export interface MemberlistOptions extends Omit<current.MemberlistOptions, 'delegate'>, Delegates {
  readonly config: GossipConfig;
  /** Shares member data between the members of one process. */
  readonly pool?: MemberPool;
}

/** @deprecated Use {@link MemberEvent}. */
export type LegacyMemberEvent =
  | { readonly type: 'join' | 'leave' | 'update'; readonly member: Member }
  | { readonly type: 'conflict'; readonly existing: Member; readonly other: Member }
  | { readonly type: 'dropped'; readonly count: number };

/** A memberlist that was given a deprecated option. @deprecated Use `Memberlist`. */
export type LegacyMemberlist = {
  events(options?: { readonly signal?: AbortSignal }): AsyncIterableIterator<LegacyMemberEvent>;
} & current.Memberlist;

type AnyOptions = Omit<MemberlistOptions, 'config'> & { readonly config: AnyConfig };
type OneOldSetting = { [Name in keyof OldSettings]: Pick<OldSettings, Name> }[keyof OldSettings];
type OldOptions = AnyOptions &
  (
    | { readonly config: OneOldSetting & { readonly isPreset?: never } }
    | { readonly delegate: Required<Pick<Delegate, 'nodeMeta'>> }
    | { readonly conflict: ConflictDelegate }
  );

/** @deprecated Use the current option names, and with them the current event types. */
export function createMemberlist(options: OldOptions): Promise<LegacyMemberlist>;
/**
 * Starts a member, alone in its cluster until `join`. When it rejects, the transport is not closed.
 * @throws {GossipConfigError | MetaTooLongError}
 */
export function createMemberlist(options: MemberlistOptions): Promise<current.Memberlist>;
export async function createMemberlist(options: AnyOptions): Promise<current.Memberlist> {
  const { delegate, conflict, ...rest } = options;
  const { log } = options.runtime;
  const config = currentConfig(options.config);
  const onEvent = (event: MemberEvent): unknown => {
    const result = options.onEvent?.(event);
    if (event.type === 'conflicted') tellConflict(conflict, event, log);
    return result; // the driver handles a rejection
  };
  const memberlist = await current.createMemberlist({
    ...rest,
    config,
    ...(delegate && { delegate: currentDelegate(delegate) }),
    ...(conflict && { onEvent }),
  });
  const { bindPort, retransmitMult, skipInboundLabelCheck } = { ...options.config };
  const oldMeta = delegate?.localMeta ? undefined : delegate?.nodeMeta;
  if ((bindPort ?? retransmitMult ?? skipInboundLabelCheck ?? conflict ?? oldMeta) === undefined)
    return memberlist;
  const read = memberlist.events.bind(memberlist);
  return Object.assign(memberlist, {
    events: (wait?: { readonly signal?: AbortSignal }) => oldEvents(read(wait)),
  });
}

/** An old name wins over the current one, which a preset has supplied. */
export function currentConfig(config: AnyConfig): settings.GossipConfig {
  const { lan } = settings.gossipPresets;
  const { bindPort, retransmitMult, skipInboundLabelCheck, limits, ...same } = {
    ...lan,
    ...withoutUndefined(config),
  };
  return {
    ...same,
    defaultPort: bindPort ?? same.defaultPort,
    retransmitFactor: retransmitMult ?? same.retransmitFactor,
    skipLabelCheck: skipInboundLabelCheck ?? same.skipLabelCheck,
    limits: { ...lan.limits, ...limits },
  };
}

export function currentDelegate(delegate: Delegate): delegates.Delegate {
  // Checking a property does not narrow the type of its object.
  if (delegate.localMeta !== undefined) return delegate as delegates.Delegate;
  if (delegate.nodeMeta === undefined)
    throw new GossipConfigError(['the delegate needs a localMeta method']);
  return {
    localMeta: (maxBytes) => delegate.nodeMeta?.(maxBytes) ?? new Uint8Array(0),
    onMessage: (...args) => delegate.onMessage(...args),
    broadcasts: (...args) => delegate.broadcasts(...args),
    localState: (...args) => delegate.localState(...args),
    mergeRemoteState: (...args) => delegate.mergeRemoteState(...args),
  };
}

export function tellConflict(
  delegate: ConflictDelegate | undefined,
  { existing, other }: { readonly existing: Member; readonly other: Member },
  log: Logger,
): void {
  callHandler(
    () => delegate?.onConflict(existing, other),
    (err) => log.error({ call: 'onConflict', err }, 'the delegate threw an error'),
  );
}

/** Undefined for events that the old release did not have. */
export function oldEvent(event: MemberEvent): LegacyMemberEvent | undefined {
  if (event.type === 'joined') return { type: 'join', member: event.member };
  if (event.type === 'updated') return { type: 'update', member: event.member };
  if (event.type === 'left' || event.type === 'died')
    return { type: 'leave', member: event.member };
  if (event.type === 'conflicted') return { ...event, type: 'conflict' };
  return event.type === 'dropped' ? event : undefined;
}

/** Not a generator, whose `return` would wait for the next event. */
function oldEvents(
  events: AsyncIterableIterator<MemberEvent>,
): AsyncIterableIterator<LegacyMemberEvent> {
  return {
    async next() {
      for (;;) {
        const result = await events.next();
        if (result.done === true) return result;
        const value = oldEvent(result.value);
        if (value !== undefined) return { done: false, value };
      }
    },
    async return() {
      await events.return?.();
      return { done: true, value: undefined };
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

/** @deprecated {@link createMemberlist} checks its settings. */
export function checkGossipConfig(config: AnyConfig, isNetwork: (text: string) => boolean): void {
  const { cidrsAllowed, ...rest } = currentConfig(config);
  const faults = cidrsAllowed
    .filter((text) => !isNetwork(text))
    .map((text) => `cidrsAllowed has ${JSON.stringify(text)}: write a network such as 10.0.0.0/8`);
  try {
    checkCurrentConfig({ ...rest, cidrsAllowed: [] });
  } catch (error) {
    if (!(error instanceof GossipConfigError)) throw error;
    faults.unshift(...error.faults);
  }
  if (faults.length > 0) throw new GossipConfigError(faults);
}

/** @deprecated Pass `metrics` to {@link createMemberlist}. */
export function createGossipMetrics(
  registerer: Registerer,
  gauges: () => metrics.GossipGauges | undefined,
  closing: AbortSignal = new AbortController().signal,
): metrics.GossipMetrics {
  return metrics.createGossipMetrics(registerer, gauges, closing);
}

/** @deprecated Use {@link MemberPool.identityOf}. */
export interface IdentityParts extends Omit<identities.Identity, 'address'> {
  readonly port: number;
}

/** Lets the members of one process, as in a simulation, keep the data about each member once. */
export class MemberPool extends identities.MemberPool {
  /** By id. An entry without references is free. */
  readonly #slots: { readonly name: string; references: number }[] = [];

  /** `shared` is a deprecated speed hint: any pool can be shared. */
  constructor(options?: { readonly shared?: boolean }) {
    super();
    warnUnknownOptions('MemberPool', options, { shared: true });
  }

  /** Names held by {@link acquire}. @deprecated Use `memberCount` of a memberlist. */
  get size(): number {
    return this.#slots.filter(({ references }) => references > 0).length;
  }

  /** @deprecated Identify members by name. */
  lookup(name: string): number {
    return this.#slots.findIndex((slot) => slot.references > 0 && slot.name === name);
  }

  /** @deprecated Identify members by name. */
  acquire(name: string): number {
    let id = this.lookup(name);
    if (id < 0) id = this.#slots.findIndex(({ references }) => references === 0);
    if (id < 0) id = this.#slots.length;
    this.#slots[id] = { name, references: (this.#slots[id]?.references ?? 0) + 1 };
    return id;
  }

  /** @deprecated Identify members by name. */
  release(id: number): void {
    const slot = this.#slots[id];
    if (slot !== undefined && slot.references > 0) slot.references -= 1;
  }

  /** @deprecated Use {@link identityOf}. */
  identity(_id: number, { name, ip, port, meta, versions }: IdentityParts): identities.Identity {
    const copies = { addr: ip.slice(), meta: meta?.slice(), versions: versions.slice() };
    return this.identityOf({ type: 'alive', node: name, port, incarnation: 0, ...copies });
  }

  /** @deprecated Call `encode`: its result is no longer cached. */
  announcement(
    _id: number,
    _news: {
      readonly identity: identities.Identity;
      readonly incarnation: number;
      readonly hasMeta: boolean;
    },
    encode: () => Uint8Array,
  ): Uint8Array {
    return encode();
  }
}
