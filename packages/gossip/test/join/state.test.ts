import { DnsLookupError } from '@ml/dns-discovery';
import { expect, test } from 'vitest';
import { type JoinFacts, joinStateOf, unreachable } from '../../src/join/state.ts';

const facts: JoinFacts = {
  entries: ['dns+a:1'],
  progress: { type: 'pending' },
  resolution: undefined,
  hasPeerState: false,
  upMs: 0,
};

const verdict = (more: Partial<JoinFacts>): string => {
  const state = joinStateOf({ ...facts, ...more });
  return state.type === 'unknown' ? `${state.cause}: ${state.reason}` : state.type;
};

const HINT = '; a Kubernetes Service needs publishNotReadyAddresses: true';
const CURE = `; to start a new cluster, list the first member among its own seeds${HINT}`;
const resolution = { addresses: [], failures: [], notFound: [] };

test.each<[string, Partial<JoinFacts>, string]>([
  ['nothing to join', { entries: [] }, 'alone'],
  [
    'nothing to join, at an address that others may dial',
    { entries: [], mayBeDialled: true, upMs: 14_999 },
    'onlyItself: there are no join entries; waiting 1 s for a running cluster before it starts a new one',
  ],
  [
    'nothing to join, and no dial for 15 s',
    { entries: [], mayBeDialled: true, upMs: 15_000 },
    'alone',
  ],
  [
    'a second member that is starting too',
    { hasPeerState: true, mayBeDialled: true, upMs: 5000 },
    'onlyItself: the other members are starting too; waiting 10 s for a running cluster before it starts a new one',
  ],
  [
    'a second member, and no dial for 15 s',
    { hasPeerState: true, mayBeDialled: true, upMs: 15_000 },
    'joined',
  ],
  ['a second member', { hasPeerState: true }, 'joined'],
  [
    'a second member and a failing lookup',
    { hasPeerState: true, dnsFailure: 'SERVFAIL' },
    'joined',
  ],
  [
    'a second member and a busy seed',
    { hasPeerState: true, busySeed: 'h:1' },
    'busySeed: the seed h:1 accepts connections, but has not answered yet',
  ],
  [
    'no answer of DNS yet, for however long',
    { dnsFailure: 'SERVFAIL', upMs: 600_000 },
    `dnsFailure: SERVFAIL${HINT}`,
  ],
  [
    'a name that is not there',
    { resolution: { ...resolution, notFound: ['dns+a:1'] } },
    `noAddress: nothing found for "dns+a:1"${HINT}`,
  ],
  [
    'a lookup that fails after one that found nothing',
    {
      resolution: {
        ...resolution,
        failures: [new DnsLookupError('dns+a:1', new TypeError('SERVFAIL'))],
      },
    },
    'noAddress: cannot look up "dns+a:1": SERVFAIL',
  ],
  [
    'addresses that do not answer',
    { resolution: { ...resolution, addresses: ['10.0.0.1:1'] } },
    `noAnswer: no member has answered yet at 10.0.0.1:1${CURE}`,
  ],
  ['a plain entry', { entries: ['h:1'] }, `noAnswer: no member has answered yet at h:1${CURE}`],
  [
    'many addresses',
    { entries: ['a:1', 'b:1', 'c:1', 'd:1', 'e:1', 'f:1'] },
    `noAnswer: no member has answered yet at a:1, b:1, c:1, d:1, e:1, …${CURE}`,
  ],
  [
    'a join that was given up',
    { entries: ['h:1'], progress: { type: 'failed', error: new TypeError('refused') } },
    `noAnswer: no member has answered yet at h:1 (refused)${CURE}`,
  ],
  [
    'only itself',
    { entries: ['h:1'], progress: { type: 'answered', count: 1 }, upMs: 14_999 },
    'onlyItself: the join entries lead to this node only; waiting 1 s for a running cluster before it starts a new one',
  ],
  [
    'only itself, and one silent seed for 45 s',
    { progress: { type: 'answered', count: 1 }, silentSeed: '10.0.0.2:1', upMs: 45_000 },
    'alone',
  ],
  [
    'only itself since DNS listed it after 20 s, and one silent seed for 45 s',
    {
      progress: { type: 'answered', count: 1 },
      silentSeed: '10.0.0.2:1',
      firstAnswerMs: 20_000,
      upMs: 45_000,
    },
    'alone',
  ],
  [
    'another newcomer, while most seeds are silent',
    {
      progress: { type: 'answered', count: 2 },
      hasPeerState: true,
      silentSeed: '10.0.0.2:1',
      isCutOff: true,
      upMs: 600_000,
    },
    'noAnswer: the join entries list 10.0.0.2:1, which has not answered yet; a cluster may be hidden behind the silent seeds: check firewalls, start the seeds, or remove dead ones from the join entries and from DNS',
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
    'noAnswer: cannot look up "dns+a:1": SERVFAIL; waiting 30 s for a running cluster before it starts a new one',
  ],
  [
    'only itself for long enough',
    { entries: ['h:1'], progress: { type: 'answered', count: 1 }, upMs: 15_000 },
    'alone',
  ],
])('with %s the verdict is right', (_name, more, expected) => {
  expect(verdict(more)).toBe(expected);
});

test.each([
  [undefined, 'check the advertised address and firewalls'],
  ['other', 'other answers there, so advertise another address'],
])('the reason for an unreachable address names its holder %s', (holder, cure) => {
  expect(unreachable('10.9.9.9:7946', holder)).toEqual({
    type: 'unknown',
    cause: 'unreachable',
    reason: `no other member can reach this node at 10.9.9.9:7946; ${cure}`,
  });
});
