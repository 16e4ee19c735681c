import { DnsLookupError } from '@ml/dns-discovery';
import { expect, test } from 'vitest';
import { type JoinFacts, joinReadiness } from '../src/base/readiness.ts';

const facts: JoinFacts = {
  entries: ['dns+a:1'],
  progress: { type: 'pending' },
  resolution: undefined,
  members: 1,
  upMs: 0,
};

const verdict = (more: Partial<JoinFacts>): string => {
  const readiness = joinReadiness({ ...facts, ...more });
  return readiness.type === 'ready' ? 'ready' : `${readiness.stage}: ${readiness.reason}`;
};

const resolution = { addresses: [], failures: [], notFound: [] };

test.each<[string, Partial<JoinFacts>, string]>([
  ['nothing to join', { entries: [] }, 'ready'],
  ['a second member', { members: 2 }, 'ready'],
  [
    'an address that nobody can reach, whoever is there',
    { members: 3, unreachableAt: '10.9.9.9:7946' },
    'reach: no other member can reach this node at 10.9.9.9:7946; check the advertised address and firewalls',
  ],
  ['no answer of DNS yet', {}, 'dns: the join entries are being looked up'],
  [
    'a name that is not there',
    { resolution: { ...resolution, notFound: ['dns+a:1'] } },
    'dns: nothing found for "dns+a:1"',
  ],
  [
    'a failing lookup',
    {
      resolution: {
        ...resolution,
        failures: [new DnsLookupError('dns+a:1', new TypeError('SERVFAIL'))],
      },
    },
    'dns: cannot look up "dns+a:1": SERVFAIL',
  ],
  [
    'addresses that do not answer',
    { resolution: { ...resolution, addresses: ['10.0.0.1:1'] } },
    'join: no member has answered yet at 10.0.0.1:1',
  ],
  ['a plain entry', { entries: ['h:1'] }, 'join: no member has answered yet at h:1'],
  [
    'many addresses',
    { entries: ['a:1', 'b:1', 'c:1', 'd:1', 'e:1', 'f:1'] },
    'join: no member has answered yet at a:1, b:1, c:1, d:1, e:1, …',
  ],
  [
    'a join that was given up',
    { entries: ['h:1'], progress: { type: 'failed', error: new TypeError('refused') } },
    'join: no member has answered yet at h:1 (refused)',
  ],
  [
    'only itself',
    { entries: ['h:1'], progress: { type: 'answered', count: 1 }, upMs: 14_999 },
    'join: the join entries lead to this node only; waiting 1 s for others before it counts as the first',
  ],
  [
    'only itself, and a silent address that DNS no longer lists',
    {
      progress: { type: 'answered', count: 1 },
      resolution: { ...resolution, addresses: ['10.0.0.1:1'] },
      failures: [{ address: '10.0.0.2:1', error: 'no answer', isSilent: true }],
      upMs: 15_000,
    },
    'ready',
  ],
  [
    'only itself, and a failing lookup',
    {
      progress: { type: 'answered', count: 1 },
      resolution: {
        ...resolution,
        failures: [new DnsLookupError('dns+a:1', new TypeError('SERVFAIL'))],
      },
      upMs: 15_000,
    },
    'join: cannot look up "dns+a:1": SERVFAIL; waiting 30 s for others before it counts as the first',
  ],
  [
    'only itself for long enough',
    { entries: ['h:1'], progress: { type: 'answered', count: 1 }, upMs: 15_000 },
    'ready',
  ],
])('with %s the verdict is right', (_name, more, expected) => {
  expect(verdict(more)).toBe(expected);
});
