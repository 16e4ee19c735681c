import type { RingInspection } from '@ml/ring/internal/page';
import type { PartitionRing } from '@ml/ring/partition';
import { ProblemError } from '../../contract/problem.ts';
import type {
  OwnerStep,
  OwnersOfMany,
  OwnersRequest,
  OwnersView,
} from '../../contract/schema/owners.ts';
import type { ReplicationSnapshot } from '../judgement.ts';
import { type KeyFormat, keyPlace, noTenant, pyroscopeSeries } from '../key-place.ts';
import { assumptionText, settingsOf } from '../settings-view.ts';

type Question = Pick<OwnersRequest, 'hash' | 'tenant' | 'shardSize'>;

/** The answer of `/owners` for one key. @throws {ProblemError} */
export function ownersOf(
  name: string,
  ring: ReplicationSnapshot,
  { key, ...question }: Question & { readonly key: string },
): OwnersView {
  const { format, inspection, partitions, assumed } = lookupOf(name, ring, question);
  const { key: hashed, note: onLabels } = hashedOf(key, ring, format);
  const onTenant =
    (question.tenant ?? format.tenant) === format.tenant
      ? undefined
      : `Multi-tenancy is off, so all data belongs to the tenant ${format.tenant}, whichever a client sends.`;
  const note = [onTenant, onLabels].filter(Boolean).join(' ') || undefined;
  const token = keyPlace(hashed, format);
  const { hash } = format;
  if (partitions !== undefined) {
    const { partition, owners } = partitionOf(ring, partitions, token);
    const walk = owners.map((owner, at) => ({ ...owner, token, replica: at + 1 }));
    const healthy = owners.filter((owner) => owner.healthy).length;
    return { ring: name, token, hash, assumed, note, partition, needed: 1, healthy, walk };
  }
  const { needed, healthy, steps } = inspection.walk(token, ring.unixMs);
  let replica = 0;
  const walk = steps.map((step): OwnerStep => {
    const id = inspection.instances[step.position]?.id ?? '';
    if (step.skipped !== undefined) return { id, token: step.token, skipped: step.skipped };
    return { id, token: step.token, replica: ++replica, healthy: step.healthy };
  });
  const first = steps.find((step) => step.skipped === undefined && step.healthy);
  const owner = ownerAt(inspection, first?.position);
  return { ring: name, token, owner, hash, assumed, note, needed, healthy, walk };
}

/** The answer of `/owners` for many keys. @throws {ProblemError} */
export function ownersOfMany(
  name: string,
  ring: ReplicationSnapshot,
  request: OwnersRequest,
): OwnersOfMany {
  const { format, inspection, partitions, assumed } = lookupOf(name, ring, request);
  const ids: string[] = [];
  /** Where each instance is in `ids`, by position in the ring; -1 if it is not there yet. */
  const places = new Int32Array(inspection.instances.length).fill(-1);
  const placeOf = (position: number): number => {
    if (places[position] === -1) {
      places[position] = ids.length;
      ids.push(inspection.instances[position]?.id ?? '');
    }
    return places[position] ?? 0;
  };
  const owner: OwnersOfMany['owner'][number][] = request.keys.map(() => null);
  const owners = request.keys.map((key, at) => {
    const token = keyPlace(typeof key === 'string' ? hashedOf(key, ring, format).key : key, format);
    if (partitions !== undefined) {
      const healthy = partitionOf(ring, partitions, token).owners.filter((one) => one.healthy);
      return healthy.map(({ id }) => placeOf(inspection.desc.positionOf(id)));
    }
    const { needed, positions } = inspection.writersOf(token, ring.unixMs);
    owner[at] = ownerAt(inspection, positions[0]) ?? null;
    return positions.length < needed ? [] : positions.map(placeOf);
  });
  return { ring: name, ids, owners, owner, assumed };
}

function ownerAt(inspection: RingInspection, position: number | undefined): OwnersView['owner'] {
  const instance = position === undefined ? undefined : inspection.instances[position];
  return instance && { id: instance.id, addr: instance.addr };
}

function hashedOf(
  key: string,
  { rules }: ReplicationSnapshot,
  { hash }: KeyFormat,
): ReturnType<typeof pyroscopeSeries> {
  return rules.rewritesLabels === true && hash === 'tenant-labels' ? pyroscopeSeries(key) : { key };
}

/** Where and how the keys of a question are looked up. */
interface Lookup {
  readonly format: KeyFormat;
  readonly inspection: RingInspection;
  readonly partitions: PartitionRing | undefined;
  readonly assumed: string | undefined;
}

function lookupOf(
  name: string,
  { rules, inspection, partitions }: ReplicationSnapshot,
  asked: Question,
): Lookup {
  // Without multi-tenancy, a product ignores the tenant that a client sends.
  const tenant = rules.onlyTenant ?? asked.tenant;
  const isGuess = rules.hash.source === 'assumed' && tenant !== undefined;
  const hash = asked.hash ?? (isGuess ? 'tenant-labels' : rules.hash.value);
  if (hash === undefined) throw noKeys(`The ring ${name} does not place keys by a hash.`);
  const unused = ['heartbeat period', ...(asked.hash === undefined ? [] : ['key hash'])];
  const assumed = assumptionText(
    settingsOf({ ...rules, hash: { ...rules.hash, value: hash } }).filter(
      (setting) => setting.source === 'assumed' && !unused.includes(setting.name),
    ),
  );
  const format = { hash, tenant, isChosen: asked.hash !== undefined };
  const size = asked.shardSize ?? rules.shardSize?.value;
  // A token alone belongs to no tenant.
  if (tenant === undefined && hash !== 'token' && (size ?? 0) > 0) {
    throw noTenant(`Each tenant has its own shard of the ring ${name}, and none was given.`);
  }
  const shard = [tenant ?? '', tenant === undefined ? 0 : (size ?? 0)] as const;
  if (rules.partitions === undefined) {
    const within = size === undefined ? inspection : inspection.shard(...shard);
    return { format, assumed, inspection: within, partitions: undefined };
  }
  if (partitions?.partitions.some(({ tokens }) => tokens.size === 0)) {
    throw noKeys(
      `Some partitions in ${rules.partitions} store no tokens, so their keys are unknown.`,
    );
  }
  const within = partitions?.shuffleShard(...shard);
  if (within?.activePartitionIds.length) return { format, assumed, inspection, partitions: within };
  throw noKeys(`This node knows no active partition in ${rules.partitions}.`);
}

function partitionOf(
  { inspection, unixMs, rules }: ReplicationSnapshot,
  partitions: PartitionRing,
  token: number,
) {
  const partition = partitions.activePartitionForKey(token);
  const owners = partitions.ownersOf(partition).map((id) => {
    const state = inspection.desc.get(id)?.state;
    const answers = rules.reads?.some((one) => one === state) === true;
    return { id, healthy: answers && inspection.isFresh(inspection.desc.positionOf(id), unixMs) };
  });
  return { partition, owners };
}

function noKeys(detail: string): ProblemError {
  const next = 'Name another ring with ring=<name>, or --ring on the command line.';
  return new ProblemError({ status: 400, title: 'No keys here', detail, next });
}
