import { DialError } from '@ml/transport';
import { describe, expect, test } from 'vitest';
import {
  type Delegate,
  JoinError,
  type MemberEvent,
  MemberlistClosedError,
  NoResponseError,
} from '../src/index.ts';
import { Cluster, seen, stateOf } from './cluster.ts';

/** A delegate with metadata and a state. It sends the messages in `waiting`, and puts what it receives into `heard`. */
function application(meta = ''): Delegate & {
  readonly heard: string[];
  readonly waiting: string[];
  meta: string;
} {
  const heard: string[] = [];
  const waiting: string[] = [];
  const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
  const bytes = (given: string): Uint8Array => new TextEncoder().encode(given);
  const app = {
    heard,
    waiting,
    meta,
    localMeta: () => bytes(app.meta),
    onMessage: (message: Uint8Array) => {
      heard.push(text(message));
    },
    broadcasts: () => waiting.splice(0, 1).map(bytes),
    localState: (isJoin: boolean) => bytes(`state of ${app.meta}, join ${isJoin}`),
    mergeRemoteState: (state: Uint8Array, isJoin: boolean) => {
      heard.push(`${text(state)}, join ${isJoin}`);
    },
  };
  return app;
}

describe('join', () => {
  test('makes both members known to each other, and returns how many addresses answered', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const b = await cluster.add('b');
    expect(await cluster.join(b, a)).toBe(1);
    await cluster.until(() => seen(a).length === 2);
    expect(seen(a)).toEqual(['a', 'b']);
    expect(seen(b)).toEqual(['a', 'b']);
    expect(b.memberlist.memberCount).toBe(2);
  });

  test('says that it has reached an HTTP port', async () => {
    await using cluster = new Cluster();
    const node = await cluster.add('a');
    const answer = new TextEncoder().encode('HTTP/1.1 400 Bad Request\r\n\r\n');
    await cluster.network.transport({ host: '10.9.0.1', port: 80 }).listen({
      onPacket: () => {},
      onStream: (stream) => void stream.write(answer),
    });
    const joining = node.memberlist.join(['10.9.0.1:80']).catch((error: unknown) => error);
    await cluster.runtime.runFor(1000);
    expect(String(await joining)).toContain('10.9.0.1:80 is an HTTP port: join the gossip port');
  });

  test('exchanges the states of the applications, and tells both that it is a join', async () => {
    await using cluster = new Cluster();
    const [one, two] = [application('one'), application('two')];
    const a = await cluster.add('a', { options: { delegate: one } });
    const b = await cluster.add('b', { options: { delegate: two } });
    await cluster.join(b, a);
    await cluster.until(() => one.heard.length > 0);
    expect(one.heard).toEqual(['state of two, join true, join true']);
    expect(two.heard).toEqual(['state of one, join true, join true']);
    const metas = a.memberlist.members().map(({ meta }) => new TextDecoder().decode(meta));
    expect(metas.sort((x, y) => x.localeCompare(y))).toEqual(['one', 'two']);
  });

  test('joins every address of a host name, and accepts member names, ports and IPv6', async () => {
    await using cluster = new Cluster();
    const hosts = ['10.1.0.1', '10.1.0.2', '2001:db8::1'];
    for (const host of hosts) await cluster.add(`at ${host}`, { host });
    const asked: string[] = [];
    const joiner = await cluster.add('joiner', {
      options: {
        resolveHost: async (host) => {
          asked.push(host);
          return ['10.1.0.1', '10.1.0.2'];
        },
      },
    });
    const addresses = ['seeds.example:7946', 'x/10.1.0.1', '[2001:db8::1]:7946'];
    expect(await cluster.settled(joiner.memberlist.join(addresses))).toBe(4);
    expect(asked).toEqual(['seeds.example']);
    expect(seen(joiner)).toHaveLength(4);
  });

  test('fails only if no address answered, and then has an error for each address', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const b = await cluster.add('b');
    const addresses = ['10.0.0.77', 'h:80000', 'unknown.example', b.host];
    expect(await cluster.settled(a.memberlist.join(addresses))).toBe(1);
    const failed = cluster.settled(a.memberlist.join(addresses.slice(0, 3)));
    await expect(failed).rejects.toBeInstanceOf(JoinError);
    const error = await failed.catch((caught: unknown) => caught);
    if (!(error instanceof JoinError)) throw new RangeError('another error');
    expect(error.failures[0]).toBeInstanceOf(DialError);
    expect(error.failures.map((failure) => failure.message).join('\n')).toMatch(
      /10\.0\.0\.77[\s\S]*"80000" is not a port[\s\S]*the host has no address/,
    );
  });

  test('returns 0 if there are no addresses', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    expect(await a.memberlist.join([])).toBe(0);
  });

  test('fails after the stream timeout if the other member does not answer', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const b = await cluster.add('b');
    using _pause = cluster.pause(b);
    const before = cluster.now;
    await expect(cluster.join(a, b)).rejects.toBeInstanceOf(JoinError);
    expect(cluster.now - before).toBeGreaterThanOrEqual(10_000);
    expect(cluster.now - before).toBeLessThan(20_100);
  });

  test('says which member closed the connection without an answer, and which settings to compare', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const rude = cluster.network.transport({ host: '10.9.9.9', port: 7946 });
    await rude.listen({ onPacket: () => {}, onStream: () => void rude[Symbol.asyncDispose]() });
    await expect(cluster.settled(a.memberlist.join(['10.9.9.9']))).rejects.toThrow(
      /exchange with 10\.9\.9\.9:7946 was interrupted: .*reset; compare the cluster label/,
    );
  });

  test('does not blame the settings when a member closes the connection', async () => {
    await using cluster = new Cluster();
    const [a, b] = [await cluster.add('a'), await cluster.add('b')];
    await cluster.join(a, b);
    const { address } = b.memberlist.self;
    await cluster.settled(b.memberlist.close());
    const rude = cluster.network.transport(address);
    await rude.listen({ onPacket: () => {}, onStream: () => void rude[Symbol.asyncDispose]() });
    await expect(cluster.join(a, b)).rejects.toThrow(/reset; the member has stopped [^;]*$/);
  });

  test('can be aborted', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const controller = new AbortController();
    const joining = a.memberlist.join(['10.0.0.77'], { signal: controller.signal });
    controller.abort(new RangeError('enough'));
    await expect(cluster.settled(joining)).rejects.toThrow('enough');
  });

  test('needs the same label on both sides, unless the check is disabled', async () => {
    await using cluster = new Cluster();
    const prod = await cluster.add('prod', { config: { label: 'prod' } });
    const twin = await cluster.add('twin', { config: { label: 'prod' } });
    const test_ = await cluster.add('test', { config: { label: 'test' } });
    const none = await cluster.add('none');
    expect(await cluster.join(twin, prod)).toBe(1);
    await expect(cluster.join(test_, prod)).rejects.toBeInstanceOf(JoinError);
    await expect(cluster.join(none, prod)).rejects.toThrow(/compare the cluster label/);
    await expect(cluster.join(prod, none)).rejects.toBeInstanceOf(JoinError);
    const lax = { label: 'test', skipLabelCheck: true };
    const open = await cluster.add('open', { config: lax });
    expect(await cluster.join(prod, open)).toBe(1);
  });

  test('merges nothing if the merge delegate of one side refuses', async () => {
    await using cluster = new Cluster({ config: { gossipIntervalMs: 0, probeIntervalMs: 0 } });
    const closed = { merge: { refuseMerge: () => 'strangers' } };
    const a = await cluster.add('a');
    const b = await cluster.add('b', { options: closed });
    await expect(cluster.join(b, a)).rejects.toThrow(/strangers/);
    expect(seen(b)).toEqual(['b']);
    const c = await cluster.add('c');
    await cluster.join(c, b);
    await cluster.runFor(1000);
    expect(seen(b)).toEqual(['b']);
  });
});

describe('leave', () => {
  test('is known to all within a second, and the member does not come back', async () => {
    await using cluster = new Cluster();
    const [a, b, c] = await cluster.grow(3);
    if (a === undefined || b === undefined || c === undefined) throw new RangeError('no nodes');
    const before = cluster.now;
    await cluster.settled(c.memberlist.leave({ timeoutMs: 5000 }));
    expect(cluster.now - before).toBeLessThan(1000);
    expect(stateOf(a, c.name)).toBe('left');
    expect(stateOf(b, c.name)).toBe('left');
    expect(c.memberlist.self.state).toBe('left');
    await cluster.runFor(10_000);
    expect(seen(a)).toEqual([a.name, b.name]);
    await c.memberlist.leave({ timeoutMs: 1 });
  });

  test('is not undone by new metadata', async () => {
    await using cluster = new Cluster();
    const [a, b] = await cluster.grow(2);
    if (a === undefined || b === undefined) throw new RangeError('no nodes');
    await cluster.settled(b.memberlist.leave({ timeoutMs: 5000 }));
    await cluster.settled(b.memberlist.updateMeta({ timeoutMs: 5000 }));
    await cluster.runFor(1000);
    expect(stateOf(a, b.name)).toBe('left');
  });

  test('is done at once if there are no other members', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const before = cluster.now;
    await cluster.settled(a.memberlist.leave({ timeoutMs: 5000 }));
    expect(cluster.now).toBe(before);
  });

  test('does not wait for members that have left meanwhile', async () => {
    await using cluster = new Cluster();
    const nodes = await cluster.grow(3);
    const before = cluster.now;
    const all = nodes.map(({ memberlist }) => memberlist.leave({ timeoutMs: 20_000 }));
    await cluster.settled(Promise.all(all));
    expect(cluster.now - before).toBeLessThan(2000);
  });

  test('fails after its timeout if no message can be sent', async () => {
    await using cluster = new Cluster({ config: { gossipIntervalMs: 0 } });
    const a = await cluster.add('a', { config: { probeIntervalMs: 0 } });
    const b = await cluster.add('b', { config: { probeIntervalMs: 0 } });
    await cluster.join(b, a);
    await expect(cluster.settled(b.memberlist.leave({ timeoutMs: 300 }))).rejects.toMatchObject({
      code: 'ML_TIMEOUT',
    });
  });
});

test('new metadata reaches the other members', async () => {
  await using cluster = new Cluster();
  const app = application('old');
  const a = await cluster.add('a', { options: { delegate: app } });
  const b = await cluster.add('b');
  await cluster.join(b, a);
  const events = b.memberlist.events();
  app.meta = 'new';
  await cluster.settled(a.memberlist.updateMeta({ timeoutMs: 5000 }));
  const { value } = await events.next();
  expect(value).toMatchObject({ type: 'updated', member: { name: 'a' } });
  expect(new TextDecoder().decode(b.memberlist.member('a')?.meta)).toBe('new');
  expect(a.memberlist.self.incarnation).toBe(2);
});

describe('messages of the application', () => {
  test('can be sent by packet, by stream and by gossip', async () => {
    await using cluster = new Cluster();
    const [one, two] = [application(), application()];
    const a = await cluster.add('a', { options: { delegate: one } });
    const b = await cluster.add('b', { options: { delegate: two } });
    await cluster.join(b, a);
    two.heard.length = 0;
    const to = b.memberlist.self;
    a.memberlist.sendBestEffort(to, new TextEncoder().encode('packet'));
    await cluster.settled(
      a.memberlist.sendReliable(to, new TextEncoder().encode('x'.repeat(5000))),
    );
    await cluster.runFor(5000);
    one.waiting.push('gossip');
    a.memberlist.wakeGossip();
    await cluster.runFor(1000);
    expect(two.heard).toEqual(['packet', 'x'.repeat(5000), 'gossip']);
  });

  test('cause an error if they are sent by stream and the address does not answer', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const to = { ...a.memberlist.self, address: { host: '10.0.0.77', port: 1 } };
    const sending = cluster.settled(a.memberlist.sendReliable(to, Uint8Array.of(1)));
    await expect(sending).rejects.toBeInstanceOf(DialError);
  });
});

const NOBODY = { name: 'x', address: { host: '10.0.0.77', port: 7946 } };

describe('ping', () => {
  test('returns the round trip', async () => {
    await using cluster = new Cluster({ link: { latencyMs: 15 } });
    const [a, b] = await cluster.grow(2);
    const ping = b && a?.memberlist.ping(b.memberlist.self);
    expect(await cluster.settled(ping ?? Promise.resolve(0))).toBe(30);
  });

  test('fails after the probe timeout if there is no answer', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const ping = cluster.settled(a.memberlist.ping(NOBODY));
    await expect(ping).rejects.toBeInstanceOf(NoResponseError);
    expect(cluster.now).toBe(500);
  });
});

describe('events', () => {
  test('reach each reader in order, and end when the memberlist is closed', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const read: string[] = [];
    const reading = (async () => {
      for await (const event of a.memberlist.events()) {
        if (event.type === 'joined' || event.type === 'left') {
          read.push(`${event.type} ${event.member.name}`);
        }
      }
    })();
    const b = await cluster.add('b');
    await cluster.join(b, a);
    await cluster.settled(b.memberlist.leave({ timeoutMs: 5000 }));
    await cluster.runFor(1000);
    await a.memberlist.close();
    await reading;
    expect(read).toEqual(['joined b', 'left b']);
  });

  test('that a slow reader misses are replaced by one `dropped` event with their number', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const events = a.memberlist.events();
    const app = application();
    const b = await cluster.add('b', { options: { delegate: app } });
    await cluster.join(b, a);
    for (let i = 0; i < 1100; i++) {
      app.meta = String(i);
      b.memberlist.updateMeta({ timeoutMs: 1 }).catch(() => undefined);
      await cluster.runFor(250);
    }
    await a.memberlist.close();
    const read: MemberEvent[] = [];
    for await (const event of events) read.push(event);
    expect(read.at(-1)).toMatchObject({ type: 'dropped' });
    expect(read.length).toBe(1025);
  });

  test('end with an error if the signal of the reader fires', async () => {
    await using cluster = new Cluster();
    const a = await cluster.add('a');
    const controller = new AbortController();
    const next = a.memberlist.events({ signal: controller.signal }).next();
    controller.abort(new RangeError('enough'));
    await expect(next).rejects.toThrow('enough');
  });
});

test('if two members have the same name, the first one stays, and members that see both get a `conflicted` event', async () => {
  await using cluster = new Cluster();
  const conflicts: string[] = [];
  const onEvent = (event: MemberEvent): void => {
    if (event.type !== 'conflicted') return;
    conflicts.push(`${event.existing.address.host} ${event.other.address.host}`);
  };
  const a = await cluster.add('a', { options: { onEvent } });
  const b = await cluster.add('twin');
  await cluster.join(b, a);
  const c = await cluster.add('twin');
  await cluster.join(c, a);
  await cluster.runFor(1000);
  expect(a.memberlist.member('twin')?.address.host).toBe(b.host);
  expect(c.memberlist.self.address.host).toBe(c.host);
  expect(new Set(conflicts)).toEqual(new Set([`${b.host} ${c.host}`]));
});

test('a closed memberlist refuses new calls, ends those that wait, and can be closed again', async () => {
  await using cluster = new Cluster();
  const a = await cluster.add('a');
  const waiting = a.memberlist.ping(NOBODY);
  const closing = a.memberlist.close();
  await expect(waiting).rejects.toBeInstanceOf(MemberlistClosedError);
  await closing;
  await a.memberlist.close();
  await expect(a.memberlist.join(['10.0.0.2'])).rejects.toBeInstanceOf(MemberlistClosedError);
  a.memberlist.wakeGossip();
  expect(() => a.memberlist.sendBestEffort(a.memberlist.self, Uint8Array.of(1))).toThrow(
    MemberlistClosedError,
  );
});

// G-18
test('silent addresses do not hold up the join of a living one', async () => {
  await using cluster = new Cluster();
  const [seed, joiner] = [await cluster.add('seed'), await cluster.add('joiner')];
  const lost = [await cluster.add('lost-1'), await cluster.add('lost-2')];
  for (const node of lost) cluster.crash(node);
  const joining = joiner.memberlist.join([...lost.map(({ host }) => host), seed.host]);
  await cluster.runFor(600);
  expect(joiner.memberlist.member('seed')?.state).toBe('alive');
  expect(await cluster.settled(joining)).toBe(1);
});

test('await using tells the others that the member leaves, without a wait', async () => {
  await using cluster = new Cluster();
  const [goes, ...others] = await cluster.grow(5);
  await cluster.runFor(10_000);
  {
    await using _member = goes.memberlist;
  }
  expect(goes.memberlist.closed.aborted).toBe(true);
  await cluster.runFor(20);
  expect(others.map((node) => stateOf(node, goes.name))).toEqual(Array(4).fill('left'));
});
