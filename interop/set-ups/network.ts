import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Forwarder } from '../harness/forwarder.ts';
import { containerIp, FORWARDED_PORT, MACHINE, type SetUp } from './table.ts';

const [SERVFAIL, NXDOMAIN] = [2, 3];
const HEADER_BYTES = 12;

const ip = (command: string): void => void execFileSync('ip', command.split(' '));

/** Turns this process's empty network, mount and UTS namespaces into the machine of a set-up. */
export async function buildNetwork(
  setUp: SetUp,
  folder: string,
  listed: () => readonly string[],
): Promise<void> {
  const { network, dns } = setUp;
  const replace = (file: string, text: string): void => {
    writeFileSync(join(folder, file), text);
    execFileSync('mount', ['--bind', join(folder, file), `/etc/${file}`]);
  };
  writeFileSync('/proc/sys/kernel/hostname', MACHINE.name);
  replace('hosts', `127.0.0.1 localhost\n::1 localhost\n${MACHINE.ipv4} ${MACHINE.name}\n`);
  const search = dns?.search.length ? `search ${dns.search.join(' ')}\noptions ndots:5\n` : '';
  replace('resolv.conf', `nameserver ${dns ? MACHINE.ipv4 : '127.0.0.1'}\n${search}`);
  ip('link set lo up');
  if (network === 'offline') return;
  ip('link add eth0 up type bridge');
  ip(
    `address add ${network === 'ipv6' ? `${MACHINE.ipv6}/64 nodad` : `${MACHINE.ipv4}/24`} dev eth0`,
  );
  execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', '/run']);
  for (const index of network === 'containers' ? [0, 1, 2] : []) {
    ip(`netns add m${index}`);
    ip(`link add v${index} up master eth0 type veth peer name eth0 netns m${index}`);
    ip(`-n m${index} address add ${containerIp(index)}/24 dev eth0`);
    for (const link of ['lo', 'eth0']) ip(`-n m${index} link set ${link} up`);
  }
  if (dns !== undefined) serveDns(dns, listed);
  if (network !== 'ipv6')
    await Forwarder.start({ host: MACHINE.ipv4, port: FORWARDED_PORT, to: 7946 });
}

/** Answers for the name `app` in the first search domain. */
function serveDns(
  { search, upstreamFails }: NonNullable<SetUp['dns']>,
  listed: () => readonly string[],
): void {
  const service = ['app', ...search.slice(0, 1)].join('.');
  const socket = createSocket('udp4', (query, from) => {
    const labels: string[] = [];
    let at = HEADER_BYTES;
    for (; query.readUInt8(at) > 0; at += query.readUInt8(at) + 1)
      labels.push(query.toString('latin1', at + 1, at + 1 + query.readUInt8(at)));
    const name = labels.join('.').toLowerCase();
    const ips = name === service ? listed() : [];
    const failure = upstreamFails && !name.endsWith('.cluster.local') ? SERVFAIL : NXDOMAIN;
    const isTypeA = query.readUInt16BE(at + 1) === 1;
    // A pointer to the question's name, type A, class IN, a TTL of 0, and four bytes.
    const records = (isTypeA ? ips : []).map((one) =>
      Buffer.of(0xc0, HEADER_BYTES, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...one.split('.').map(Number)),
    );
    const header = Buffer.of(
      0x85,
      0x80 | (ips.length > 0 ? 0 : failure),
      0,
      1,
      0,
      records.length,
      0,
      0,
      0,
      0,
    );
    const parts = [query.subarray(0, 2), header, query.subarray(HEADER_BYTES, at + 5), ...records];
    socket.send(parts, from.port, from.address);
  });
  socket.bind(53, MACHINE.ipv4);
}
