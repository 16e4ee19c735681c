import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { mlSim } from '../ml-sim.ts';
import { programFiles } from './program.ts';

const DRAINS = `process.once('SIGTERM', () => setTimeout(() => { draining = true; server.close(); }, 3000));`;
const READY = `if (req.url === '/ready') return res.writeHead(warm ? 200 : 503).end();`;

/** A service that needs 2 s to warm up and 30 ms for a request. Without arguments it is correct. */
function service({ shutdown = DRAINS, ready = READY, closes = true } = {}): string {
  return programFiles({
    'app.mjs': `import { createServer } from 'node:http';
      let warm = false, draining = false;
      setTimeout(() => (warm = true), 2000);
      const server = createServer(async (req, res) => {
        ${ready}
        if (req.url !== '/orders') return res.writeHead(404).end();
        const body = (await req.toArray()).join('');
        await new Promise((resolve) => setTimeout(resolve, 30));
        if (draining && ${closes}) res.setHeader('connection', 'close');
        res.writeHead(!warm ? 500 : body.includes('fish') ? 201 : 200).end();
      }).listen(3000);
      ${shutdown}`,
    'requests.yaml':
      '- /orders\n- { method: POST, path: /orders, body: { item: fish }, status: 201 }\n',
  });
}

async function run(file: string, ...flags: string[]) {
  const html = join(dirname(file), 'report.html');
  return {
    ...(await mlSim(['run', file, `--html=${html}`, ...flags])),
    html: readFileSync(html, 'utf8'),
  };
}

describe('with one named request, ml-sim run', () => {
  test.each([
    [{ shutdown: '' }, 'The program has no SIGTERM handler'],
    [{ shutdown: DRAINS.replace('3000', '0') }, 'keep serving for a few seconds'],
    [{ closes: false }, 'server.close() waits for a keep-alive connection'],
    [{ ready: READY.replace('warm', 'true') }, 'Readiness came too early: /ready'],
    [{ ready: '' }, 'Readiness came too early: the replica had just opened its port'],
  ])('finds the bug of %j', async (bug, message) => {
    const { code, out, html } = await run(service(bug), '--request=GET /orders');
    expect(code).toBe(1);
    expect(out).toContain(message);
    expect(html).toContain(message);
  });

  test.each([1])('passes the repaired program with seed %i, the same way twice', async (seed) => {
    const file = service();
    const requests = `--requests=${join(dirname(file), 'requests.yaml')}`;
    const { code, out } = await run(file, requests, `--seed=${seed}`, '--repeat');
    expect(out).toMatch(/^ok {4}every request succeeds/m);
    expect(out).toContain('readiness probe: /ready');
    expect(code).toBe(0);
  });

  test('passes it in a search, and on one replica', async () => {
    expect(await run(service(), '--request=/orders', '--seeds=3')).toMatchObject({ code: 0 });
    expect(await run(service(), '--request=/orders', '--nodes=1')).toMatchObject({ code: 0 });
  });

  test.each([
    [['--request=/typo'], 'GET /typo got status 404'],
    [['--request=/orders', '--slow=20ms'], 'GET /orders took 3'],
    [['--request=/orders', '--readiness-probe=/typo'], '/typo does not succeed'],
    [['--request=/orders', '--port=81'], 'it listens at no HTTP port'],
  ])('fails for %j', async (flags, message) => {
    expect(await run(service(), ...flags)).toMatchObject({
      code: 1,
      out: expect.stringContaining(message),
    });
  });
});

test('a failure that a fault excuses still fails if it also happens with no fault', async () => {
  const ready = `if (process.uptime() > 20 && new Date().toISOString().includes('T00:04:2')) return res.writeHead(500).end();`;
  const file = service({ ready: `${READY}${ready}` });
  const { code, out } = await run(file, '--request=/orders');
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/fails too with no fault|FAIL .* with no fault/),
  ]);
});

test('without a named request, failures head the report and fail nothing', async () => {
  const { code, out, html } = await run(service({ shutdown: '' }));
  expect(code).toBe(0);
  for (const text of [out, html]) {
    expect(text).toContain('The program has no SIGTERM handler');
    expect(text).toContain('Nothing checked that requests succeed');
  }
  expect(html).toMatch(/<h1 class="warn">.*"requests":\[{"type":"failed"/s);
});
