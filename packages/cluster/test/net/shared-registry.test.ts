import { createDnsProvider } from '@ml/dns-discovery/node';
import { Registry } from 'prom-client';
import { expect, test } from 'vitest';
import { joinCluster } from '../../src/index.ts';

const resolver = { lookupAddresses: async () => ['127.0.0.1'], lookupSrv: async () => [] };

test.for(['before', 'after'])(
  'DNS providers that start %s a cluster share its registry',
  async (when) => {
    const metrics = new Registry();
    const lookUp = (name) => createDnsProvider({ metrics, resolver }).resolve([`dns+${name}:80`]);
    const lookUpBoth = () => Promise.all([lookUp('billing'), lookUp('search')]);
    if (when === 'before') await lookUpBoth();
    const options = { host: '127.0.0.1', port: 0, join: 'dns+shop:1', log: false };
    await using _cluster = await joinCluster({ ...options, metrics, resolver });
    if (when === 'after') await lookUpBoth();
    expect((await metrics.metrics()).split('\n')).toEqual(
      expect.arrayContaining([
        'dns_provider_results{addr="dns+billing:80"} 1',
        'dns_provider_results{addr="dns+search:80"} 1',
        'dns_provider_results{name="memberlist",addr="dns+shop:1"} 1',
        'dns_lookups_total 2',
      ]),
    );
  },
);
