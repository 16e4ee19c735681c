import { TimeoutError } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { describe, expect, test } from 'vitest';
import { transportConformance } from '../../src/conformance.ts';
import { DialError } from '../../src/index.ts';
import { SimNetwork } from '../../src/sim/index.ts';

/** Runs a case on simulated transports whose `DialError`s pass through `translate`. */
async function check({ run }, mode, translate = (error) => error) {
  const runtime = new VirtualRuntime({ seed: 1 });
  const network = new SimNetwork({ runtime, mode, link: { latencyMs: [1, 20] } });
  const open = (host) => {
    const transport = network.transport({ host, port: 7946 });
    const dial = transport.dial.bind(transport);
    const reject = (error) => Promise.reject(error instanceof DialError ? translate(error) : error);
    return Object.assign(transport, { dial: (to, options) => dial(to, options).catch(reject) });
  };
  await run(open('10.0.0.1'), open('10.0.0.2'), {
    settle: (promise) => runtime.settle(promise),
    rest: () => runtime.runFor(1000),
    bytesToFillBuffers: 1024 * 1024,
    refused: { host: '10.0.0.2', port: 1 },
    silent: { host: '10.0.0.99', port: 7946 },
    pair: async () => [open('10.0.0.3'), open('10.0.0.4')],
  });
}

describe.each(['datagram', 'tcp'])('the simulated transport in mode %s', (mode) => {
  test.each(transportConformance)('$name', (each) => check(each, mode));
});

const dialCases = transportConformance.filter(({ name }) => name.includes('dial'));

test.each(dialCases)('with other words in its errors, a transport passes: $name', (each) =>
  check(each, 'tcp', ({ reason }) => new DialError(reason, 'keine Verbindung')),
);

test('a transport fails if a silent host looks like a process that has accepted', async () => {
  const cause = new TimeoutError('the dial', 50);
  const translate = ({ reason, message }) => new DialError(reason, message, { cause });
  await expect(Promise.all(dialCases.map((each) => check(each, 'tcp', translate)))).rejects.toThrow(
    'the cause is a TimeoutError',
  );
});
