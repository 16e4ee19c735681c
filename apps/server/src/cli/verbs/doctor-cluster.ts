import type { ClusterView, InstanceView, MemberView } from '../../contract/schema.ts';
import { examineCluster, type NodeView } from '../../doctor/cluster-doctor.ts';
import { type Check, diagnosisText } from '../../doctor/diagnosis.ts';
import { type ApiClient, ApiError } from './api-client.ts';
import { json } from './text.ts';
import { exitCodes, type Verb } from './verb.ts';

/** Instances of the ring that are asked. */
const MAX_INSTANCES = 50;

export const doctorCluster: Verb = {
  name: 'doctor cluster',
  args: '[url…]',
  summary: 'Compare what the nodes of a cluster say',
  details: [
    'Asks the node of --url, those at the URLs given, and the ml-servers in its',
    'ring. Finds separate clusters, clock skew, broken links, settings that',
    'differ, and instances that clash or are down. Exit code 1 means a finding.',
  ],
  run: async ({ api, args, terminal, options }) => {
    const { ring } = options;
    const first = await viewOf(api, ring);
    // The addresses in a product's ring are gRPC ports.
    const isOurs =
      first.cluster.ring.settings?.some(({ source }) => source.startsWith('product')) !== true;
    const instances = isOurs ? await api.get<readonly InstanceView[]>('/instances', { ring }) : [];
    const urls = new Set([
      ...args,
      ...instances.slice(0, MAX_INSTANCES).map(({ addr }) => `http://${addr}`),
    ]);
    const unasked: Check[] = [];
    const others = await Promise.all(
      [...urls].map(async (url) => {
        try {
          return [await viewOf(api.at(url), ring)];
        } catch (error) {
          if (!(error instanceof ApiError)) throw error;
          const [detail = ''] = error.message.split('\n');
          unasked.push({ what: url, result: args.includes(url) ? 'wrong' : 'unknown', detail });
          return [];
        }
      }),
    );
    // Two processes may have one name by mistake.
    const byName = new Map(
      [first, ...others.flat()].map((node) => [
        `${node.cluster.self} ${node.cluster.startedAt}`,
        node,
      ]),
    );
    const examined = examineCluster([...byName.values()]);
    const { checks } = examined;
    const mute = unasked.find(({ result }) => result === 'wrong');
    const fix =
      'Check that ml-server runs there and is not paused, and that the URL has its HTTP port.';
    const problem = mute ? { type: 'no-answer', cause: mute.detail, fix } : examined.problem;
    const asked: Check =
      byName.size > 1
        ? { what: 'nodes', result: 'ok', detail: `${byName.size} have answered` }
        : { what: 'nodes', result: 'unknown', detail: 'only one has answered: nothing to compare' };
    const diagnosis = { problem, checks: [asked, ...unasked, ...checks] };
    const well = 'the nodes that have answered agree';
    terminal.write(options.json ? json(diagnosis) : diagnosisText(diagnosis, well));
    return problem === undefined ? exitCodes.done : exitCodes.failed;
  },
};

async function viewOf(api: ApiClient, ring: string | undefined): Promise<NodeView> {
  const before = Date.now();
  const cluster = await api.get<ClusterView>('/cluster', { ring });
  const after = Date.now();
  return {
    cluster,
    clockMs: cluster.now - (before + after) / 2,
    roundTripMs: after - before,
    members: await api.get<readonly MemberView[]>('/members'),
  };
}
