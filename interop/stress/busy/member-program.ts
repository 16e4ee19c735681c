/** Ring instances in a process whose turns are long from its start. It prints its address, then what it has seen in each turn. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type JoinKvOptions, joinKv } from '@ml/kv/node';
import { type JoinRingOptions, joinRing, Read, ringCodec } from '@ml/ring';

export interface Plan {
  readonly name: string;
  readonly count: number;
  /** 0: idle. */
  readonly turnMs: number;
  readonly kv: JoinKvOptions;
  readonly config: JoinRingOptions['config'];
}

const plan: Plan = JSON.parse(process.argv[2] ?? '');
const seen = {
  instancesWhenReady: 0,
  oldestS: 0,
  unhealthy: new Set<string>(),
  dead: new Set<string>(),
};
let look = (): void => {};

async function keepBusy(): Promise<never> {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  for (;;) {
    Atomics.wait(cell, 0, 0, plan.turnMs);
    look();
    await nextTurn();
  }
}

async function start(index: number, join: JoinKvOptions['join']) {
  const name = `${plan.name}-${index}`;
  const kv = await joinKv({
    ...plan.kv,
    name,
    host: '127.0.0.1',
    port: 0,
    join,
    codecs: [ringCodec],
  });
  void (async () => {
    for await (const event of kv.memberlist?.events() ?? []) {
      if (event.type === 'died') seen.dead.add(event.member.name);
    }
  })();
  const joined = await joinRing({
    kv,
    name: 'test',
    key: 'collectors/ring',
    joinForeign: true,
    config: plan.config,
  });
  await joined.ready({ timeoutMs: 120_000 });
  return { address: kv.identity.addr, ring: joined.ring };
}

if (plan.turnMs > 0) void keepBusy();
else setInterval(() => look(), 1000);
const { address, ring } = await start(0, plan.kv.join);
seen.instancesWhenReady = ring.instances.length;
for (let index = 1; index < plan.count; index++) await start(index, address);
console.log(JSON.stringify(address));
look = () => {
  const healthy = new Set(ring.getAllHealthy(Read).instances);
  for (const instance of ring.instances) {
    if (instance.state === 'ACTIVE' && !healthy.has(instance)) seen.unhealthy.add(instance.id);
    if (!instance.id.startsWith('idle')) continue;
    seen.oldestS = Math.max(seen.oldestS, Date.now() / 1000 - instance.heartbeatUnixS);
  }
  console.log(JSON.stringify({ ...seen, unhealthy: [...seen.unhealthy], dead: [...seen.dead] }));
};
