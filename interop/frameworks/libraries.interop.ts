import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, onTestFailed, onTestFinished, test } from 'vitest';
import { eventually } from '../harness/eventually.ts';
import { installProject } from '../harness/frameworks.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { INTEROP_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';

const FOLDER = join(INTEROP_DIR, 'frameworks/libraries');
const SECRET = randomBytes(32).toString('hex');
const NAMES = ['ann', 'bob', 'eve'];

let clients: typeof import('./libraries/clients.mjs');

beforeAll(async () => {
  await installProject('frameworks/libraries');
  clients = await import(join(FOLDER, 'clients.mjs'));
});

test('better-auth, Hocuspocus and graphql-subscriptions hold through a rolling deploy and a kill', async () => {
  const database = await startDatabase();
  const gossipPorts = [await freePort(), await freePort(), await freePort()];
  const first = await Promise.all(
    gossipPorts.map((port) => startReplica(port, gossipPorts, database.url)),
  );
  /** Those that get traffic, as a load balancer lists them. */
  let serving = first;
  for (const replica of first) await subscribed(replica, first);
  const editors = NAMES.map((name, at) => new clients.Editor(name, first[at].documentsPort));
  for (const editor of editors) onTestFinished(() => editor.close());

  const account = { name: 'Ann', email: 'ann@example.com', password: 'correct horse' };
  const { cookie } = await auth(first[0], 'sign-up/email', '', account);
  const newToken = async (replica) =>
    (await auth(replica, 'one-time-token/generate', cookie)).body.token;
  /** How many replicas accept a token that all get at once. */
  const redemptions = async (token, replicas = serving) => {
    const answers = await Promise.all(
      replicas.map((replica) => auth(replica, 'one-time-token/verify', '', { token })),
    );
    const refused = answers.filter(({ status }) => status !== 200);
    for (const { body } of refused) expect(body?.message).toBe('Invalid token');
    return answers.length - refused.length;
  };
  const earlyTokens = await Promise.all(Array.from({ length: 20 }, () => newToken(first[1])));
  const usedTokens: string[] = [];
  const limited: number[] = [];
  const lines: string[] = [];

  let rounds = 0;
  async function round() {
    const replicas = serving;
    for (const [index, editor] of editors.entries()) {
      lines.push(`${NAMES[index]} ${rounds}`);
      editor.append(lines.at(-1));
    }
    for (const replica of replicas) {
      expect((await auth(replica, 'get-session', cookie)).body?.user?.email).toBe(account.email);
      const text = `${replica.gossipPort} ${rounds}`;
      await replica.graphql.post(text);
      for (const { expected } of replicas) expected.push(text);
    }
    const token = await newToken(replicas[rounds % replicas.length]);
    expect(await redemptions(token, replicas)).toBe(1);
    usedTokens.push(token);
    rounds += 1;
  }
  let isRunning = true;
  onTestFinished(() => {
    isRunning = false;
  });
  const traffic = (async () => {
    while (isRunning) await round().then(() => delay(50));
  })();
  /** Two rounds, so that one has begun after the call. */
  const moreTraffic = () => {
    const wanted = rounds + 2;
    return eventually(() => expect(rounds).toBeGreaterThanOrEqual(wanted), { what: 'traffic' });
  };

  async function converged() {
    await moreTraffic();
    const written = [...lines];
    const check = () => {
      for (const editor of editors) {
        expect(editor.lines).toEqual(expect.arrayContaining(written));
        expect(editor.present).toEqual(new Set(NAMES));
      }
    };
    await eventually(check, { what: 'all edits and editors at every editor' });
    for (const replica of serving) limited.push((await auth(replica, 'ok')).status);
  }

  async function withdraw(replica) {
    serving = serving.filter((other) => other !== replica);
    await moreTraffic();
    await hasEveryEvent(replica);
    await replica.graphql.close();
  }

  async function deployAndKill() {
    await converged();
    for (const [index, old] of first.entries()) {
      const port = await freePort();
      const seeds = [port, ...serving.map(({ gossipPort }) => gossipPort)];
      const fresh = await startReplica(port, seeds, database.url);
      await subscribed(fresh, serving);
      serving = [...serving, fresh];
      await withdraw(old);
      editors[index].reconnectTo(fresh.documentsPort);
      expect(await old.child.stop()).toMatchObject({ code: 0 });
      expect(old.child.lines().join('\n')).not.toContain('shutdown');
      await converged();
    }

    // The victim dies in the middle of a store, with the lock.
    const [victim, survivor] = serving;
    await withdraw(victim);
    editors[0].reconnectTo(survivor.documentsPort);
    await new Promise((resolve) => {
      database.onStore = async (writer) => {
        if (writer === victim.gossipPort) resolve(await victim.child.kill());
      };
    });
    await converged();
    isRunning = false;
  }
  await Promise.all([traffic, deployAndKill()]);

  for (const replica of serving) await hasEveryEvent(replica);

  const agree = () => {
    const stored = clients.linesOf(database.stored);
    expectEachOnce(stored, lines);
    for (const editor of editors) expect(editor.lines).toEqual(stored);
  };
  await eventually(agree, { what: 'one document, in the database too' });
  expect(database.overlaps).toBe(0);
  expect(database.writers.size).toBe(6);

  for (const token of earlyTokens) expect(await redemptions(token)).toBe(1);
  for (const token of usedTokens) expect(await redemptions(token)).toBe(0);
  expect(limited).toEqual([...Array(10).fill(200), ...Array(4).fill(429)]);
  await auth(serving[0], 'sign-out', cookie, {});
  expect(await auth(serving[1], 'get-session', cookie)).toMatchObject({ status: 200, body: null });
}, 400_000);

async function startReplica(gossipPort: number, seeds: number[], databaseUrl: string) {
  const child = await ManagedProcess.start({
    name: `replica ${gossipPort}`,
    command: execPath,
    args: [join(FOLDER, 'main.mjs')],
    env: {
      GOSSIP_PORT: `${gossipPort}`,
      JOIN: seeds.map((port) => `127.0.0.1:${port}`).join(),
      SECRET,
      DOCUMENTS_URL: `${databaseUrl}/${gossipPort}`,
    },
  });
  onTestFinished(async () => void (await child.kill()));
  onTestFailed(() => console.log(child.tail()));
  const ready = await child.line(/^ready on ports/, 90_000);
  const [port, documentsPort] = ready.match(/\d+/g) ?? [];
  const graphql = clients.graphqlClient(port);
  return { child, gossipPort, port, documentsPort, graphql, expected: [] };
}

/** graphql-ws does not acknowledge a subscription, so this posts until each publisher has been heard. */
async function subscribed({ graphql }, publishers) {
  for (const publisher of publishers) {
    const text = `probe ${publisher.gossipPort}`;
    const heard = async () => {
      await publisher.graphql.post(text);
      expect(graphql.received).toContain(text);
    };
    await eventually(heard, { what: 'the subscription' });
  }
}

/** Each event that was published while the replica served has reached its subscriber, once. */
async function hasEveryEvent({ graphql, expected }) {
  const wanted = new Set(expected);
  expect(wanted.size).toBeGreaterThan(0);
  const received = () => graphql.received.filter((text) => wanted.has(text));
  await eventually(() => expectEachOnce(received(), expected), { what: 'every event' });
}

function expectEachOnce(actual: string[], wanted: string[]) {
  expect(new Set(actual)).toEqual(new Set(wanted));
  expect(actual).toHaveLength(wanted.length);
}

async function auth({ port }, path: string, cookie = '', body?: object) {
  const response = await fetch(`http://127.0.0.1:${port}/api/auth/${path}`, {
    method: body ? 'POST' : 'GET',
    body: JSON.stringify(body),
    headers: {
      cookie,
      origin: 'http://localhost',
      'content-type': 'application/json',
      'x-forwarded-for': '192.0.2.1',
    },
  });
  const text = await response.text();
  return {
    status: response.status,
    body: text ? JSON.parse(text) : undefined,
    // Only the session's token, so that no replica can answer from a cookie.
    cookie: response.headers.get('set-cookie')?.match(/[\w.-]+session_token=[^;]+/)?.[0],
  };
}

/** Holds one document. A store takes long enough to overlap without a lock, and the third one fails. */
async function startDatabase() {
  const port = await freePort();
  const database = {
    url: `http://127.0.0.1:${port}`,
    stored: undefined as Buffer | undefined,
    overlaps: 0,
    writers: new Set<number>(),
    onStore: async (_writer: number) => {},
  };
  let stores = 0;
  let running = 0;
  const server = createServer(async (request, response) => {
    if (request.method === 'GET') {
      response.writeHead(database.stored ? 200 : 404).end(database.stored);
      return;
    }
    const writer = Number(request.url?.split('/')[1]);
    const fails = ++stores === 3;
    if (++running > 1) database.overlaps += 1;
    const body = await buffer(request);
    await delay(50);
    if (!fails) database.stored = body;
    database.writers.add(writer);
    running -= 1;
    await database.onStore(writer);
    response.writeHead(fails ? 503 : 204).end();
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return database;
}
