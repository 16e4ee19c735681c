import { Namespace } from '../../harness/netns.ts';

const DNS_SERVER = '10.78.0.254';

/** A machine on the LAN. The test reaches it at `namespace.address`, which the other hosts cannot. */
export interface Host {
  readonly namespace: Namespace;
  readonly lanAddress: string;
}

/** Hosts on one bridge, each with Docker's default bridge as well. The LAN's own namespace is their name server. */
export async function createLan(
  cleanup: AsyncDisposableStack,
  count: number,
): Promise<{ readonly lan: Namespace; readonly hosts: readonly Host[] }> {
  const lan = cleanup.use(await Namespace.create());
  await addBridge(lan, 'lan', `${DNS_SERVER}/24`);
  const hosts: Host[] = [];
  for (let number = 1; number <= count; number += 1) {
    const namespace = cleanup.use(
      await Namespace.create({ resolvConf: { nameservers: [DNS_SERVER] } }),
    );
    const lanAddress = `10.78.0.${number}`;
    await addBridge(namespace, 'docker0', '172.17.0.1/16');
    await ip(
      lan,
      `link add port${number} up master lan type veth peer name eth1 netns ${namespace.name}`,
    );
    await ip(namespace, `addr add ${lanAddress}/24 dev eth1`);
    await ip(namespace, 'link set eth1 up');
    await namespace.waitForLink('eth1');
    await lan.waitForLink(`port${number}`);
    hosts.push({ namespace, lanAddress });
  }
  return { lan, hosts };
}

async function addBridge(namespace: Namespace, name: string, address: string): Promise<void> {
  await ip(namespace, `link add ${name} up type bridge`);
  await ip(namespace, `addr add ${address} dev ${name}`);
  // A bridge without a port has no carrier, and Node would not list it.
  await ip(namespace, `link add ${name}-a up master ${name} type veth peer name ${name}-b`);
  await ip(namespace, `link set ${name}-b up`);
}

async function ip(namespace: Namespace, command: string): Promise<void> {
  await namespace.exec('ip', ...command.split(' '));
}
