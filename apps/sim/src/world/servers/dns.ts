import type { Resolver, SrvRecord } from '@ml/dns-discovery';
import { StaticResolver } from '@ml/dns-discovery/testing';
import type { Random } from '@ml/runtime';

/** The DNS faults that the swarm draws. Their order decides what a seed draws. */
export const DNS_FAULTS = ['outage', 'hang', 'empty', 'stale', 'selfOnly', 'wrongPort'] as const;

/**
 * What is wrong with the DNS for a node. `outage`: it answers SERVFAIL. `hang`: it does not answer. `empty`: it has no
 * records. `stale`: its records stay as they are now. `selfOnly`: it has only the node's own record. `wrongPort`: its SRV
 * records name port 4040, where nobody gossips. `partial`: it has the node's own record and about half of the others.
 */
export type DnsFault = (typeof DNS_FAULTS)[number] | 'partial';

/** Where the DNS says that a node gossips. */
export interface DnsRecord {
  readonly node: string;
  readonly ip: string;
  readonly port: number;
}

const WRONG_PORT = 4040;

interface Zone {
  readonly records: Map<string, DnsRecord>;
  /** Whether the records have changed since they were published. */
  changed: boolean;
}

/**
 * The DNS of all simulated clusters. `members.<cluster>.sim` has an SRV record for each listed node, and
 * `<node>.<cluster>.sim` has its address, as for a headless service in Kubernetes. Each node has a resolver of its own, so
 * that the DNS can have a fault for some nodes only.
 */
export class SimDns {
  readonly #random: Random;
  readonly #resolver: StaticResolver;
  readonly #zones = new Map<string, Zone>();

  constructor(random: Random) {
    this.#random = random;
    this.#resolver = new StaticResolver({ random: random.fork('zone') });
  }

  /** The join entry that finds the members of a cluster. */
  entry(cluster: string): string {
    return `dnssrv+${membersName(cluster)}`;
  }

  /** Lists a node. Replaces its previous record. */
  list(cluster: string, record: DnsRecord): void {
    const zone = this.#zone(cluster);
    zone.records.set(record.node, record);
    zone.changed = true;
    this.#resolver.setAddresses(hostName(cluster, record.node), [record.ip]);
  }

  /** Removes the record of a node. */
  unlist(cluster: string, node: string): void {
    const zone = this.#zone(cluster);
    if (!zone.records.delete(node)) return;
    zone.changed = true;
    this.#resolver.setAddresses(hostName(cluster, node), []);
  }

  /** The records of a cluster. */
  records(cluster: string): readonly DnsRecord[] {
    return [...this.#zone(cluster).records.values()];
  }

  /** The resolver of one node, which need not be listed. */
  resolver(cluster: string, node: string): SimResolver {
    return new SimResolver({
      cluster,
      node,
      random: this.#random.fork(`view of ${node}`),
      records: () => this.records(cluster),
      zone: () => this.#published(cluster),
    });
  }

  #zone(cluster: string): Zone {
    const known = this.#zones.get(cluster);
    if (known !== undefined) return known;
    const made: Zone = { records: new Map(), changed: false };
    this.#zones.set(cluster, made);
    return made;
  }

  /** Publishes records only when a node asks. Publishing at each change would take n² steps for n nodes. */
  #published(cluster: string): StaticResolver {
    const zone = this.#zone(cluster);
    if (zone.changed) publish(this.#resolver, cluster, this.records(cluster));
    zone.changed = false;
    return this.#resolver;
  }
}

/** Options of a {@link SimResolver}. */
export interface SimResolverOptions {
  readonly cluster: string;
  readonly node: string;
  readonly random: Random;
  readonly records: () => readonly DnsRecord[];
  readonly zone: () => StaticResolver;
}

/** The DNS as one node sees it. */
export class SimResolver implements Resolver {
  readonly #options: SimResolverOptions;
  #override: StaticResolver | undefined;
  #fault: DnsFault | undefined;

  constructor(options: SimResolverOptions) {
    this.#options = options;
  }

  /** The current fault. */
  get fault(): DnsFault | undefined {
    return this.#fault;
  }

  /** Sets the fault. Undefined ends it, and answers the lookups that hang. */
  setFault(fault: DnsFault | undefined): void {
    const before = this.#override;
    this.#fault = fault;
    this.#override = fault === undefined ? undefined : this.#faulty(fault);
    if (before === undefined) return;
    const { cluster, records } = this.#options;
    publish(before, cluster, records());
    before.heal('*');
  }

  lookupAddresses(
    host: string,
    options: { readonly signal?: AbortSignal },
  ): Promise<readonly string[]> {
    return (this.#override ?? this.#options.zone()).lookupAddresses(host, options);
  }

  lookupSrv(
    name: string,
    options: { readonly signal?: AbortSignal },
  ): Promise<readonly SrvRecord[]> {
    return (this.#override ?? this.#options.zone()).lookupSrv(name, options);
  }

  #faulty(fault: DnsFault): StaticResolver {
    const { cluster, node, random } = this.#options;
    const view = new StaticResolver({ random: random.fork(fault) });
    const records = this.#options.records();
    switch (fault) {
      case 'outage':
        view.fail('*', 'servfail');
        break;
      case 'hang':
        view.fail('*', 'hang');
        break;
      case 'empty':
        break;
      case 'stale':
        publish(view, cluster, records);
        break;
      case 'selfOnly':
        publish(
          view,
          cluster,
          records.filter((record) => record.node === node),
        );
        break;
      case 'partial': {
        const own = records.findIndex((record) => record.node === node);
        publish(
          view,
          cluster,
          records.filter((_, at) => (at - own) % 2 === 0),
        );
        break;
      }
      case 'wrongPort':
        publish(
          view,
          cluster,
          records.map((record) => ({ ...record, port: WRONG_PORT })),
        );
        break;
    }
    return view;
  }
}

function publish(resolver: StaticResolver, cluster: string, records: readonly DnsRecord[]): void {
  for (const { node, ip } of records) resolver.setAddresses(hostName(cluster, node), [ip]);
  resolver.setSrv(
    membersName(cluster),
    records.map(({ node, port }) => ({ target: hostName(cluster, node), port })),
  );
}

function membersName(cluster: string): string {
  return `members.${cluster}.sim`;
}

function hostName(cluster: string, node: string): string {
  return `${node}.${cluster}.sim`;
}
