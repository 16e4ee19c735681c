import { type Cluster, joinCluster, type Lock } from '@ml/cluster';
import { ownerRouter } from '@ml/cluster/http';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Homes } from '../src/homes.ts';

let cluster: Cluster;
beforeEach(async () => {
  cluster = await joinCluster({ host: '127.0.0.1', port: 0, join: [], log: false });
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
});
afterEach(async () => {
  vi.useRealTimers();
  await cluster.close();
});

/** Homes whose rooms write to `story`, and end their last save when the test calls their `finishSave()`. */
function start(story: string[], { name = 'a', idleMs = 3_600_000, options = {} } = {}) {
  const moved = new Set<string>();
  const open = vi.fn(async (_key: string, lock: Lock) => {
    story.push(`${name} opens`);
    let finishSave = () => {};
    const saved = new Promise<void>((resolve) => {
      finishSave = resolve;
    });
    const close = async () => {
      story.push(`${name} closes`);
      await saved;
      story.push(`${name} has saved`);
    };
    return { isIdle: false, lock, close, finishSave };
  });
  const router = {
    ...ownerRouter(cluster, { key: () => '' }),
    isMine: (key: string) => !moved.has(key),
  };
  return {
    homes: new Homes({ cluster, router, locks: cluster.locks(), open, idleMs, ...options }),
    moved,
    open,
  };
}

const sweep = () => vi.advanceTimersByTime(1000);

test('concurrent clients share one room, and a key of another replica opens none', async () => {
  const story: string[] = [];
  const { homes, moved } = start(story);
  moved.add('elsewhere');
  const [one, two, other] = await Promise.all(['x', 'x', 'elsewhere'].map((key) => homes.get(key)));
  expect(one).toBe(two);
  expect(other).toBeUndefined();
  expect(story).toEqual(['a opens']);
});

test('the next home waits for the last save of the previous one', async () => {
  const story: string[] = [];
  const [a, b] = [start(story), start(story, { name: 'b' })];
  const room = await a.homes.get('x');
  const next = b.homes.get('x');
  a.moved.add('x');
  sweep();
  // A lock that is asked for later, and granted, shows that b has had its chance.
  await b.homes.get('y');
  expect(b.open.mock.calls.map(([key]) => key)).toEqual(['y']);
  room?.finishSave();
  await next;
  expect(story.slice(-2)).toEqual(['a has saved', 'b opens']);
});

test('a room whose lock is lost opens anew, after its last save', async () => {
  const story: string[] = [];
  const { homes } = start(story);
  const first = await homes.get('x');
  await first?.lock.release();
  const second = homes.get('x');
  await cluster.locks().request('home:x', () => {});
  first?.finishSave();
  expect(await second).not.toBe(first);
  expect(story).toEqual(['a opens', 'a closes', 'a has saved', 'a opens']);
});

test('only an idle room closes', async () => {
  const story: string[] = [];
  const { homes } = start(story, { idleMs: 1 });
  const [busy, idle] = [await homes.get('busy'), await homes.get('idle')];
  Object.assign(idle ?? {}, { isIdle: true });
  await expect.poll(() => sweep() && story).toContain('a closes');
  expect(await homes.get('busy')).toBe(busy);
  expect(story).toEqual(['a opens', 'a opens', 'a closes']);
});

test('a plain request keeps a room without clients open', async () => {
  const story: string[] = [];
  const { homes } = start(story, { idleMs: 10 });
  Object.assign((await homes.get('x')) ?? {}, { isIdle: true });
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 20);
  void homes.get('x');
  sweep();
  clock.mockRestore();
  await homes.get('y');
  expect(story).toEqual(['a opens', 'a opens']);
});

test('a client that waits for a lock is sent away when the key moves', async () => {
  const { homes, moved, open } = start([]);
  await cluster.locks().acquire('home:x');
  const waiting = homes.get('x');
  moved.add('x');
  sweep();
  expect(await waiting).toBeUndefined();
  await homes.close();
  expect(open).not.toHaveBeenCalled();
});

test('a room that cannot open fails its clients, and is tried again for the next', async () => {
  const log = mute('error');
  const { homes, open } = start([]);
  open.mockRejectedValueOnce(new TypeError('no disk'));
  await expect(homes.get('x')).rejects.toThrow('no disk');
  expect(log).toHaveBeenCalledOnce();
  await expect.poll(() => homes.get('x')).toBeDefined();
});

/** Makes the next `open` wait until the test calls `arrive()`. */
function loadSlowly(open) {
  const room = { isIdle: true, close: vi.fn(async () => {}), discard: vi.fn() };
  let arrive = () => {};
  const started = new Promise<Lock>((start) => {
    open.mockImplementationOnce((_key: string, lock: Lock) => {
      start(lock);
      return new Promise((resolve) => {
        arrive = () => resolve(room);
      });
    });
  });
  return { room, started, arrive: () => arrive() };
}

function mute(level: 'error' | 'warn') {
  const log = vi.spyOn(console, level).mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  return log;
}

test('an open that hangs is given up, and its room is discarded if it still arrives', async () => {
  mute('error');
  const { homes, open } = start([], { options: { openTimeoutMs: 20 } });
  const { room, arrive } = loadSlowly(open);
  await expect(homes.get('x')).rejects.toThrow('open() took longer than 20 ms');
  await expect.poll(() => homes.get('x')).toBeDefined();
  arrive();
  await expect.poll(() => room.discard).toHaveBeenCalledOnce();
  expect(room.close).not.toHaveBeenCalled();
  expect(await homes.get('x')).not.toBe(room);
});

test('a room that loses its lock while it loads is discarded', async () => {
  const { homes, open } = start([]);
  const { room, started, arrive } = loadSlowly(open);
  const waiting = homes.get('x');
  await (await started).release();
  arrive();
  expect(await waiting).toBeUndefined();
  expect(room.discard).toHaveBeenCalledOnce();
  expect(room.close).not.toHaveBeenCalled();
});

test('a room keeps its lock while it loads, even if its key moves', async () => {
  const { homes, moved, open } = start([]);
  const { room, started, arrive } = loadSlowly(open);
  const waiting = homes.get('x');
  await started;
  moved.add('x');
  sweep();
  expect(await waiting).toBeUndefined();
  expect(await cluster.locks().acquire('home:x', { ifAvailable: true })).toBeNull();
  arrive();
  await cluster.locks().acquire('home:x');
  expect(room.close).toHaveBeenCalledOnce();
});

test('a room may take longer to open than idleMs, which begins when it is open', async () => {
  const { homes, open } = start([], { idleMs: 5000 });
  const { room, started, arrive } = loadSlowly(open);
  const waiting = homes.get('x');
  await started;
  using _clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 6000);
  sweep();
  arrive();
  expect(await waiting).toBe(room);
  sweep();
  expect(await homes.get('x')).toBe(room);
});

test.for([0, Number.NaN, Number.POSITIVE_INFINITY])('openTimeoutMs: %s is refused', (value) => {
  expect(() => start([], { options: { openTimeoutMs: value } })).toThrow('openTimeoutMs is');
});

test('a close that hangs is logged, and keeps its lock', async () => {
  const log = mute('warn');
  const story: string[] = [];
  const { homes } = start(story);
  await homes.get('x');
  using timers = vi.spyOn(globalThis, 'setTimeout');
  void homes.close();
  await expect.poll(() => story).toContain('a closes');
  for (const [run, delayMs] of timers.mock.calls) if (delayMs === 10_000) run();
  expect(log).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('close() of "home:x"'));
  expect(await cluster.locks().acquire('home:x', { ifAvailable: true })).toBeNull();
});

test('rooms of different kinds share no lock', async () => {
  const kinds = [
    [undefined, 'a:x'],
    ['home', 'a:x'],
    ['home:a', 'x'],
    ['a', 'x'],
    ['b', 'x'],
  ];
  const rooms = kinds.map(([name, key]) => start([], { options: { name } }).homes.get(key));
  const locks = (await Promise.all(rooms)).map((room) => room?.lock.name);
  expect(new Set(locks).size).toBe(kinds.length);
  expect(locks[0]).toBe('home:a:x');
});

test('close() waits for the saves, and opens nothing more', async () => {
  const story: string[] = [];
  const { homes } = start(story);
  const room = await homes.get('x');
  const closed = homes.close().then(() => story.push('closed'));
  expect(await homes.get('y')).toBeUndefined();
  await expect.poll(() => story).toContain('a closes');
  room?.finishSave();
  await closed;
  expect(story).toEqual(['a opens', 'a closes', 'a has saved', 'closed']);
});
