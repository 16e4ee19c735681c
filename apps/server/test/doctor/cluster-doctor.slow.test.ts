import type { PartialConfig } from '@ml/config';
import { describe, expect, test } from 'vitest';
import { readCommand } from '../../src/cli/command.ts';
import { ApiClient } from '../../src/cli/verbs/api-client.ts';
import type { ServerConfig } from '../../src/config/server-config.ts';
import { diagnosisText } from '../../src/doctor/diagnosis.ts';
import { SimCluster } from '../support/cluster.ts';
import { pagesOf } from '../support/pages.ts';

interface Mistake {
  /** The configuration of the third node. */
  readonly third?: PartialConfig<ServerConfig>;
  readonly first?: PartialConfig<ServerConfig>;
  readonly second?: PartialConfig<ServerConfig>;
  readonly clockSkewMs?: number;
  readonly defaultUrl?: string;
  /** Hosts that answer no HTTP. */
  readonly mute?: readonly string[];
  readonly arrange?: (cluster: SimCluster) => void;
}

/** Runs `doctor cluster` against three nodes, the first of which is asked for the others. */
async function diagnose(mistake: Mistake, args = '') {
  const { first = {}, second = {}, third = {}, clockSkewMs = 0, arrange } = mistake;
  await using cluster = new SimCluster();
  cluster.add('a', { config: first });
  cluster.add('b', { config: second });
  cluster.add('c', { config: third, clockSkewMs });
  await cluster.start();
  arrange?.(cluster);
  await cluster.runtime.runFor(150_000);
  const pages = new Map(
    cluster.members.map((member) => [`${member.ip}:4040`, pagesOf(member, cluster)]),
  );
  for (const ip of mistake.mute ?? []) pages.delete(`${ip}:4040`);
  const fetch = async (given: string | URL | Request): Promise<Response> => {
    const { host, pathname, search } = new URL(String(given));
    const answer = await pages.get(host)?.inject(pathname + search);
    if (answer === undefined) throw new TypeError('fetch failed');
    const headers = { 'content-type': String(answer.headers['content-type']) };
    return new Response(Uint8Array.from(answer.rawPayload), { status: answer.statusCode, headers });
  };
  const command = readCommand(`doctor cluster --json ${args}`.trim().split(' '), {});
  if (command.type !== 'verb') throw new TypeError('doctor cluster is no verb');
  const { verb, ...call } = command.verb;
  let text = '';
  const terminal = {
    write: (more: string) => {
      text += more;
    },
    rows: undefined,
    wait: async () => false,
  };
  const api = new ApiClient({ url: mistake.defaultUrl ?? 'http://10.0.0.1:4040', fetch });
  const code = await verb.run({ ...call, api, terminal });
  const diagnosis = JSON.parse(text);
  return { code, ...diagnosis, text: diagnosisText(diagnosis, 'yes') };
}

describe('the cluster doctor', () => {
  test('compares the nodes at the given URLs although no node runs at the default one', async () => {
    const { code, checks } = await diagnose({ defaultUrl: 'nowhere' }, 'http://10.0.0.2:4040');
    expect([code, checks[0].detail]).toEqual([0, '3 have answered']);
    expect(checks[1]).toMatchObject({ what: 'default node', result: 'unknown' });
  });

  test('asks the sidecars, and not the services whose ports they register', async () => {
    const sidecar = { ring: { instancePort: 8000 } };
    const { checks, text } = await diagnose({ first: sidecar, second: sidecar, third: sidecar });
    expect(checks[0].detail).toBe('3 have answered');
    expect(text).not.toContain(':8000');
  });

  test('finds nothing where all is well', async () => {
    const { code, problem, checks, text } = await diagnose({});
    expect(text).toContain('All is well');
    expect([code, problem]).toEqual([0, undefined]);
    expect(checks[0].detail).toBe('3 have answered');
  });

  test('says what it could not check when one node answers', async () => {
    const { code, text } = await diagnose({ first: { ring: { mode: 'observer', key: 'none' } } });
    expect(code).toBe(0);
    expect(text).toContain('no view from b, c;');
    expect(text).toContain(
      'could not be checked: nodes, members, membership, clocks, links, settings, instances.',
    );
  });

  test('finds a member whose instance is not in its ring', async () => {
    const { code, problem } = await diagnose({
      arrange: ({ members: [a] }) => void a?.member.ring?.leave(),
    });
    expect([code, problem.cause]).toEqual([
      1,
      'the instance a of a is not in the ring collectors/ml-ring',
    ]);
  });

  test('names every instance that is down', async () => {
    const { problem } = await diagnose({
      arrange: ({ network, runtime }) => {
        network.kill('10.0.0.2');
        runtime.timers.after(100_000, () => network.kill('10.0.0.3'));
      },
      first: { memberlist: { joinMembers: [] } },
      mute: ['10.0.0.2', '10.0.0.3'],
    });
    expect(problem.cause).toMatch(/^a reports: b .* Also: c /);
  });

  test('finds clusters that should be one', async () => {
    const third = { memberlist: { label: 'test' } };
    const { code, problem } = await diagnose({ third }, 'http://10.0.0.3:4040');
    expect(code).toBe(1);
    expect(problem.cause).toBe('a, b and c are in separate clusters');
    expect(problem.fix).toContain('-memberlist.cluster-label');
  });

  test('finds a clock that is ahead', async () => {
    const { problem } = await diagnose({ clockSkewMs: 20_000 });
    expect(problem.cause).toMatch(/^the clock of c is 20 s ahead of that of [ab]$/);
  });

  test('finds a link that is cut, though gossip goes round it', async () => {
    const { problem } = await diagnose({
      arrange: ({ network }) => void network.block(['10.0.0.1'], ['10.0.0.2']),
    });
    expect(problem.cause).toMatch(
      /^(a cannot reach b|b cannot reach a) at .*, although others can$/,
    );
  });

  test('finds two nodes with one instance id', async () => {
    const { problem } = await diagnose(
      { third: { ring: { instanceId: 'b' } } },
      'http://10.0.0.2:4040 http://10.0.0.3:4040',
    );
    expect(problem.cause).toBe('b and c both register as the instance b');
  });

  test('finds settings that differ', async () => {
    const third = { ring: { replicationFactor: 2 }, memberlist: { gossipIntervalMs: 500 } };
    const { problem } = await diagnose({ third });
    expect(problem.cause).toBe(
      '-ring.replication-factor is 2 at c instead of 3; -memberlist.gossip-interval is 0.5s at c instead of 0.2s',
    );
  });
});
