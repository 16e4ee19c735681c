import { parseDuration } from '@ml/config';
import type {
  ClusterView,
  ForgetRequest,
  Forgotten,
  InstanceView,
  Issue,
  OwnersView,
} from '../../contract/schema.ts';
import { relative } from '../../contract/time.ts';
import { issueAdvice, issueCause, issueTitle } from '../../verdicts/issue-words.ts';
import { ApiError } from './api-client.ts';
import { json, percent, table } from './text.ts';
import { exitCodes, usageError, type Verb } from './verb.ts';

export const ringShow: Verb = {
  name: 'ring show',
  args: '',
  summary: 'Say which keys work and what may restart',
  run: async ({ api, terminal, options }) => {
    const { ring } = options;
    const cluster = await api.get<ClusterView>('/cluster', { ring });
    const instances = await api.get<readonly InstanceView[]>('/instances', { ring });
    terminal.write(
      options.json ? json({ cluster, instances }) : ringText(cluster, instances).join('\n'),
    );
    return cluster.keys[0] > 0 ? exitCodes.keysLost : exitCodes.done;
  },
};

/** A ring in lines: the verdict, what needs somebody, then the instances with those in trouble first. */
export function ringText(
  cluster: ClusterView,
  instances: readonly InstanceView[],
): readonly string[] {
  const { now, ring, total, healthy, keys, safeToRestart, issues } = cluster;
  const [lost, enough, all] = keys;
  const { zones, instances: alone } = safeToRestart;
  const isDown = issues.some(({ kind }) => ['gone', 'silent', 'stuck'].includes(kind));
  const none = isDown ? 'only what is down' : 'nothing';
  const one = alone === 0 ? none : `any one of ${alone} instances`;
  const safe = zones.length === 0 ? one : `any one zone of ${zones.join(', ')}`;
  const troubles = issues.flatMap((issue) => issueLines(issue, now));
  const rows = instances
    .toSorted((a, b) => Number(a.healthy) - Number(b.healthy))
    .map((one) => [
      one.id,
      one.zone,
      one.healthy ? one.ring.state : `${one.ring.state}, not healthy`,
      relative(one.ring.heartbeat, now),
      percent(one.holds),
      one.gossip?.state ?? 'unknown',
      one.addr,
    ]);
  if (total === 0) {
    const others = cluster.rings.map(({ name }) => name).filter((name) => name !== ring.name);
    const hint = others.length === 0 ? '' : ` Other rings: ${others.join(', ')}.`;
    return [`Ring ${ring.name} has no instances.${hint}`, ...troubles, ''];
  }
  const header = ['INSTANCE', 'ZONE', 'STATE', 'HEARTBEAT', 'HOLDS', 'GOSSIP', 'ADDRESS'];
  return [
    `Ring ${ring.name}: ${healthy} of ${total} instances are healthy.`,
    `Keys: ${percent(all)} have all replicas, ${percent(enough)} have enough, ${percent(lost)} cannot be written.`,
    `Safe to restart now: ${safe}.`,
    ...troubles,
    '',
    table([header, ...rows]),
  ];
}

/** What is wrong since when, and what to do about it. */
function issueLines(issue: Issue, now: number): readonly string[] {
  const { subject, predicate } = issueTitle(issue);
  const names = issue.ids.length > 1 ? ` (${issue.ids.join(', ')})` : '';
  const title = `${subject}${names} ${predicate}`.trimStart();
  return [
    `! ${relative(issue.since, now)}: ${title}. ${issueCause(issue)}`,
    `  ${issueAdvice(issue)}`,
  ];
}

export const ringOwner: Verb = {
  name: 'ring owner',
  args: '<key>',
  summary: 'Say who holds a key, and why others do not',
  options: ['hash', 'tenant'],
  run: async ({ api, terminal, args, options }) => {
    const { ring, hash, tenant } = options;
    const found = await api.get<OwnersView>('/owners', { ring, key: args[0], hash, tenant });
    const { token, needed, healthy, walk } = found;
    const rows = walk.map((step) =>
      'replica' in step
        ? [
            String(step.replica),
            step.id,
            hex(step.token),
            step.healthy ? '' : 'not healthy: gets no writes',
          ]
        : ['', step.id, hex(step.token), `skipped: ${SKIPPED[step.skipped]}`],
    );
    const verdict = healthy < needed ? 'It cannot be written' : 'It can be written';
    const text = `The key is at ${hex(token)}. ${verdict}: healthy replicas ${healthy}, needed ${needed}.\n\n`;
    const header = ['REPLICA', 'INSTANCE', 'TOKEN', ''];
    terminal.write(options.json ? json(found) : text + table([header, ...rows]));
    return exitCodes.done;
  },
};

const SKIPPED = {
  zone: 'its zone has a replica',
  same: 'it is a replica already',
  state: 'it takes no writes now',
} as const;

export const ringForget: Verb = {
  name: 'ring forget',
  args: '[id] …',
  summary: 'Take dead instances out of the ring',
  options: ['force', 'silent-for'],
  run: async ({ api, terminal, args, options }) => {
    const { ring, 'silent-for': silentFor } = options;
    if (args.length === 0 && silentFor === undefined) {
      throw usageError(ringForget, 'name the instances, or add --silent-for');
    }
    const instances = await api.get<readonly InstanceView[]>('/instances', { ring });
    const { now, ring: about } = await api.get<ClusterView>('/cluster', { ring });
    const ids = silentFor === undefined ? args : [...args, ...silentIds(instances, now, silentFor)];
    if (ids.length === 0) {
      const none = `No instance has been silent for ${silentFor}.\n`;
      terminal.write(options.json ? json({ ring: about.name, ids }) : none);
      return exitCodes.done;
    }
    const asked = instances.filter(({ id }) => ids.includes(id));
    const alive = asked.find(({ healthy }) => healthy);
    if (alive !== undefined && !options.force) {
      throw new ApiError(
        `${alive.id} is alive: it would come back with its next heartbeat.\nStop it first, or add --force.`,
      );
    }
    const newest = Math.max(0, ...asked.map((one) => one.ring.heartbeat));
    const request: ForgetRequest = {
      ring,
      ids,
      ifHeartbeat: options.force ? undefined : newest,
    };
    const done = await api.post<Forgotten>('/forget', request);
    const missing = ids.filter((id) => !done.ids.includes(id));
    const lines = [
      `Forgotten here, spreading: ${done.ids.join(', ')}`,
      ...(missing.length > 0 ? [`Not in the ring: ${missing.join(', ')}`] : []),
      '',
    ];
    terminal.write(options.json ? json(done) : lines.join('\n'));
    return exitCodes.done;
  },
};

/** Ids of the instances that have sent no heartbeat for a time such as `1h30m`. @throws {ConfigError} */
function silentIds(
  instances: readonly InstanceView[],
  now: number,
  silentFor: string,
): readonly string[] {
  const ms = parseDuration(silentFor);
  if (ms === undefined) {
    throw usageError(ringForget, `--silent-for takes a time such as 1h, not ${silentFor}`);
  }
  return instances
    .filter(({ healthy, ring }) => !healthy && now - ring.heartbeat >= ms)
    .map(({ id }) => id);
}

function hex(token: number): string {
  return `0x${token.toString(16).padStart(8, '0')}`;
}
