// The exact waits of a first member. The matrix of set-ups allows real processes to be later.
import { createMemberlistKv } from '@ml/kv';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { expect, test } from 'vitest';
import { DnsProvider, DnsQueryError } from '../../dns-discovery/src/index.ts';
import { joinRing } from '../src/index.ts';

const LOOPBACK = '127.0.0.1';
const NEVER = undefined;
const failsUpstream = () => Promise.reject(new DnsQueryError('app', 'SERVFAIL'));

test.each([
  ['several local ports', { host: LOOPBACK, join: [LOOPBACK, `${LOOPBACK}:7947`] }, [0, 0, 0]],
  ['one local port', { host: LOOPBACK, join: [LOOPBACK] }, [1.5, 1.5, 1.6]],
  [
    'one local port, in a cluster',
    { host: LOOPBACK, join: [LOOPBACK], mayBeUnlisted: true },
    [0, 0, 0],
  ],
  ['its own IP', { join: ['10.0.0.1'] }, [15, 15, 15.1]],
  ['a name that lists it', { lookUp: async () => ['10.0.0.1'] }, [15, 15, 15.1]],
  ['itself and a silent seed', { join: ['10.0.0.1', '10.0.0.2'] }, [45, 45, 45.1]],
  [
    'itself and two silent seeds',
    { join: ['10.0.0.1', '10.0.0.2', '10.0.0.3'] },
    [NEVER, NEVER, NEVER],
  ],
  ['a name without addresses', {}, [NEVER, NEVER, NEVER]],
  ['a name that fails upstream', { lookUp: failsUpstream }, [NEVER, NEVER, NEVER]],
])(
  'the seconds until a member that joins %s is alone, has values and has a ring',
  async (_, setUp, expected) => {
    const { host = '10.0.0.1', lookUp = async () => [], ...options } = setUp;
    const runtime = new VirtualRuntime({ seed: 1 });
    const network = new SimNetwork({ runtime, mode: 'tcp', link: { latencyMs: [0.1, 0.2] } });
    network.partition([host], ['10.0.0.2', '10.0.0.3']);
    const kv = await runtime.settle(
      createMemberlistKv({
        name: 'first',
        join: ['dns+app:7946'],
        codecs: [],
        runtime,
        transport: network.transport({ host, port: 7946 }),
        dns: new DnsProvider({ runtime, resolver: { lookupAddresses: lookUp } }),
        resolveHost: lookUp,
        ...options,
      }),
    );
    const ring = await runtime.settle(joinRing({ kv, name: 'workers' }));
    const seconds = [NEVER, NEVER, NEVER];
    while (runtime.now < 70_000 && seconds.includes(NEVER)) {
      await runtime.runFor(50);
      const answers = [kv.joinState.type === 'alone', !kv.waitingFor, !(await ring.waitingFor())];
      for (const [at, isOver] of answers.entries())
        if (isOver) seconds[at] ??= Math.floor(runtime.now / 100) / 10;
    }
    expect(seconds).toEqual(expected);
  },
);
