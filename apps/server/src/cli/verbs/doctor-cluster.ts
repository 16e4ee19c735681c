import type { ClusterView, InstanceView, MemberView } from '../../contract/schema.ts';
import { examineCluster, type NodeView } from '../../doctor/cluster-doctor.ts';
import { type Check, diagnosisText } from '../../doctor/diagnosis.ts';
import { type ApiClient, ApiError } from './api-client.ts';
import { json } from './text.ts';
import { exitCodes, type Verb } from './verb.ts';

/** Nodes that are asked. */
const MAX_NODES = 50;

export const doctorCluster: Verb = {
  name: 'doctor cluster',
  args: '[url…]',
  summary: 'Compare what the nodes of a cluster say',
  details: [
    'Asks the node of --url and all instances of its ring, and those at the URLs',
    'given. Finds separate clusters, clocks that differ, links that are cut and',
    'settings that differ. Exit code 1 means that it has found something.',
  ],
  run: async ({ api, args, terminal, options }) => {
    const instances = await api.get<readonly InstanceView[]>('/instances', { ring: options.ring });
    const urls = [...args, ...instances.map(({ addr }) => `http://${addr}`)];
    const clients = [...new Set(urls)].slice(0, MAX_NODES).map((url) => ({ url, at: api.at(url) }));
    const unasked: Check[] = [];
    const others = await Promise.all(
      clients.map(async ({ url, at }) => {
        try {
          return [await viewOf(at, options.ring)];
        } catch (error) {
          if (!(error instanceof ApiError)) throw error;
          const [detail = ''] = error.message.split('\n');
          unasked.push({ what: url, result: 'unknown', detail });
          return [];
        }
      }),
    );
    const nodes = [await viewOf(api, options.ring), ...others.flat()];
    const byName = new Map(nodes.map((node) => [node.cluster.self, node]));
    const { problem, checks } = examineCluster([...byName.values()]);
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
  const clockMs = cluster.now - (before + Date.now()) / 2;
  return { cluster, clockMs, members: await api.get<readonly MemberView[]>('/members') };
}
