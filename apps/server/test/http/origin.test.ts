import { expect, test } from 'vitest';
import { crossOriginReason, unknownHostReason } from '../../src/http/origin.ts';

const host = 'node.test:4040';

test.each([
  ['a client that is no browser', { host }],
  ['the same page', { host, 'sec-fetch-site': 'same-origin' }],
  ['the address line', { host, 'sec-fetch-site': 'none' }],
  ['an old browser on the same page', { host, origin: 'http://node.test:4040' }],
  ['the same page over TLS', { host, origin: 'https://NODE.test:4040' }],
])('%s may change the node', (_name, headers) => {
  expect(crossOriginReason(headers)).toBeUndefined();
});

test.each([
  ['another site', { host, 'sec-fetch-site': 'cross-site', origin: 'http://node.test:4040' }],
  ['another host of the site', { host, 'sec-fetch-site': 'same-site' }],
  ['an old browser elsewhere', { host, origin: 'http://evil.test' }],
  ['another port', { host, origin: 'http://node.test:4041' }],
  ['a sandboxed page', { host, origin: 'null' }],
  ['a header given twice', { host, 'sec-fetch-site': ['same-origin', 'none'] }],
])('%s may not', (_name, headers) => {
  expect(crossOriginReason(headers)).toMatch(/another origin|was sent by a page of/);
});

const names = ['node-1', '*.nodes.test'];

test.each([
  ['localhost:4040'],
  ['127.0.0.1:4040'],
  ['10.1.2.3'],
  ['[::1]:4040'],
  ['Node-1:4040'],
  ['node-1.'],
  ['a.nodes.test'],
])('a request to %s may change the node', (sentTo) => {
  expect(unknownHostReason(sentTo, names)).toBeUndefined();
});

test.each([
  ['evil.test:4040'],
  ['nodes.test'],
  ['evilnodes.test'],
  ['127.0.0.1.evil.test'],
  ['localhost.evil.test'],
  ['node-1@evil.test'],
  ['not a host'],
  [''],
  [undefined],
])('a request to %j may not', (sentTo) => {
  expect(unknownHostReason(sentTo, names)).toContain('-server.allowed-hosts');
});

test('with * any name will do', () => {
  expect(unknownHostReason('any.test', ['*'])).toBeUndefined();
});

test.each([
  ['ml-server.shop.svc.cluster.local:4040', true],
  ['ml-server.shop.svc.k8s.example', true],
  ['ml-server-0.ml-server-gossip.shop.svc.k8s.example', true],
  ['ml-server.shop.svcx', false],
  ['other.shop.svc.cluster.local', false],
])('with a star for the cluster domain, %s is known: %s', (host, isKnown) => {
  const allowed = ['ml-server.shop.svc.*', '*.ml-server-gossip.shop.svc.*'];
  expect(unknownHostReason(host, allowed) === undefined).toBe(isKnown);
});
