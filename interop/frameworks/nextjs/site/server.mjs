// A custom server as written for version 0.1.0, with the deprecated `shareCache`.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { shareCache } from '@ml/cluster/next';
import next from 'next';

const { PORT, SHARE_CACHE } = process.env;
const app = next({ hostname: '127.0.0.1', port: Number(PORT) });
await app.prepare();
const cluster = await joinCluster(JSON.parse(SHARE_CACHE));
shareCache(cluster, { buildId: readFileSync('.next/BUILD_ID', 'utf8') });
await cluster.ready();
createServer(app.getRequestHandler()).listen(Number(PORT), '127.0.0.1');
