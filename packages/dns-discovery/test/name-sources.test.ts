import { expect, test } from 'vitest';
import { needsLibc } from '../src/name-sources.ts';

const plain = {
  platform: 'linux',
  hostname: 'box',
  env: {},
  resolvConf: '',
  nsswitchConf: undefined,
};
const desktop = { nsswitchConf: 'hosts: files mdns4_minimal [NOTFOUND=return] dns myhostname\n' };

// D-31
test.each([
  ['web.test', {}, false],
  ['web.shop.svc.cluster.local', desktop, false],
  ['printer.local', desktop, true],
  ['box', desktop, true],
  ['web.test', { nsswitchConf: 'hosts: files resolve [!UNAVAIL=return] dns' }, true],
  ['web.test', { platform: 'darwin' }, true],
  ['web.test', { resolvConf: undefined }, true],
  ['web.test', { resolvConf: 'options ndots:5 use-vc' }, true],
  ['web.test', { env: { LOCALDOMAIN: 'shop.test' } }, true],
])('%s with %j needs the C library: %s', (host, machine, expected) => {
  expect(needsLibc(host, { ...plain, ...machine })).toBe(expected);
});
