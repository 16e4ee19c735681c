import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';
import { silentLogger } from '@ml/runtime';

const SITES = ['docs', 'blog', 'shop', 'news', 'wiki', 'mail', 'forum'];

/** The built `ml-server console` beside the tutorial's three crawlers, one of whose sites is down. */
export async function crawlersConsole(): Promise<{ url: string; stop(): Promise<unknown> }> {
  const stores: Awaited<ReturnType<typeof joinKv>>[] = [];
  for (const name of ['a', 'b', 'c']) {
    const join = stores.map(({ identity }) => identity.addr);
    const kv = await joinKv({ name, host: '127.0.0.1', port: 0, join, log: silentLogger });
    stores.push(kv);
    (await joinRing({ kv, name: 'crawlers' })).runPerKey(SITES, crawl, { balance: true });
  }
  const main = fileURLToPath(new URL('../dist/main.js', import.meta.url));
  const flags = ['-server.http-listen-port=0', '-memberlist.nodename=console'];
  const server = spawn(process.execPath, [
    main,
    'console',
    stores[0]?.identity.addr ?? '',
    ...flags,
  ]);
  const stop = (): Promise<unknown> =>
    Promise.all([server.kill(), ...stores.map((kv) => kv.close())]);
  for await (const line of createInterface(server.stderr)) {
    const [url] = /http:\S+(?=\/ui\/)/.exec(line) ?? [];
    if (url !== undefined) return { url, stop };
  }
  await stop();
  throw new TypeError('the console has ended at its start; build it first');
}

async function crawl(site: string, { signal }: { readonly signal: AbortSignal }): Promise<void> {
  if (site === 'wiki') throw Object.assign(new TypeError('fetch failed'), { code: 'ECONNREFUSED' });
  await once(signal, 'abort');
}
