import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type FastifyInstance, fastify } from 'fastify';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { consoleRoutes } from '../../src/http/routes/console.ts';

const PAGE = '<!doctype html><script type="module" src="./assets/app-1a2b.js"></script>';
const missing = '/nowhere';
/** As the build writes it. */
let built: string;

beforeAll(async () => {
  built = await mkdtemp(join(tmpdir(), 'ml-console-'));
  await mkdir(join(built, 'assets'));
  await writeFile(join(built, 'index.html'), PAGE);
  await writeFile(join(built, 'assets/app-1a2b.js'), 'start();');
});

afterAll(() => rm(built, { recursive: true }));

/** Routes as in the real server. */
function server(folder: string): FastifyInstance {
  const app = fastify({ routerOptions: { ignoreTrailingSlash: true } });
  consoleRoutes(app, { folder });
  return app;
}

describe('the console', () => {
  test('is where / leads once it is built, and until then / leads to the list of pages', async () => {
    const ends = await Promise.all([built, missing].map((folder) => server(folder).inject('/')));
    expect(ends.map(({ headers }) => headers.location)).toEqual(['/ui/', '/admin']);
  });

  test('says how to build it when it is not built', async () => {
    const { statusCode, body } = await server(missing).inject('/ui/members');
    expect(statusCode).toBe(404);
    expect(body).toContain('pnpm run build');
  });

  test('gives one document for every view, and scripts that browsers may keep', async () => {
    const app = server(built);
    const document = await app.inject('/ui/');
    for (const path of ['/ui', '/ui/', '/ui/members/ingester-3?x=/y']) {
      const [, src = ''] = /src="([^"]*)"/.exec((await app.inject(path)).body) ?? [];
      expect(new URL(src, `http://proxy/prefix${path}`).pathname).toBe(
        '/prefix/ui/assets/app-1a2b.js',
      );
    }
    expect(document.headers['content-security-policy']).toContain("script-src 'self'");
    const script = await app.inject('/ui/assets/app-1a2b.js');
    expect([script.statusCode, script.body]).toEqual([200, 'start();']);
    expect(script.headers['content-type']).toContain('text/javascript');
    expect(script.headers['cache-control']).toContain('immutable');
    expect((await app.inject('/ui/assets/gone.js')).statusCode).toBe(404);
  });
});
