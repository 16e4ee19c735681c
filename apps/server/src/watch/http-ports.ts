import { canonicalIp } from '@ml/transport/internal';
import type { RingKnowledge } from '../config/ring-knowledge.ts';
import { componentsOfPod } from '../products/components.ts';
import { httpOf } from '../products/product.ts';
import type { RingWatch } from './ring-watch.ts';

/** A host name or an IP, and a port. Addresses come from gossip, so one must not smuggle a path into a URL. */
const ADDRESS = /^([\w.-]+|\[[\da-f:.]+\]):(\d{1,5})$/i;

/** The HTTP port of a pod. Undefined if only the port of the whole product is known. */
export type PortOf = (pod: string, host: string) => number | undefined;

/** The host and port of a ring entry. Undefined if no client can connect to it. */
export function ringAddress(
  addr: string,
): { readonly host: string; readonly port: number } | undefined {
  const [, name, digits] = ADDRESS.exec(addr) ?? [];
  const port = Number(digits);
  if (name === undefined || port < 1 || port > 65_535) return undefined;
  // An address setting that includes the port makes Go register `[ip:port]:port`.
  const host = name.startsWith('[') ? canonicalIp(name.slice(1, -1)) : name;
  return host === undefined ? undefined : { host, port };
}

/** Finds a pod's port in its present or last entry in a ring with HTTP addresses, or else in the configuration of its host or its component. */
export function httpPorts(knowledge: RingKnowledge, rings: readonly RingWatch[]): PortOf {
  const { product, httpPort, configHosts = [] } = knowledge;
  if (product === undefined || httpPort !== undefined) return () => undefined;
  // An admin server takes /ready away from the port in the ring.
  const hasAdminPort = product.facts.adminPort?.(product.sources.main) !== undefined;
  const withPorts = rings.filter(({ rules }) => rules.hasHttpAddress === true && !hasAdminPort);
  const byHost = (entries: readonly { readonly id: string; readonly addr: string }[]) =>
    Map.groupBy(
      entries.map(({ id, addr }) => ({ id, ...ringAddress(addr) })),
      ({ host = '' }) => host,
    );
  const present = byHost(withPorts.flatMap(({ stored }) => stored.instances));
  const former = byHost(withPorts.flatMap(({ departures }) => departures.missing));
  return (pod, host) => {
    const registered = present.get(host) ?? [];
    return (
      [...registered, ...(former.get(host) ?? [])].find(({ id }) => id === pod)?.port ??
      onlyPort(configHosts.filter((one) => one.host === host || one.host.split('.')[0] === pod)) ??
      componentPort(knowledge, componentsOfPod(pod)[0] ?? '') ??
      onlyPort(registered)
    );
  };
}

/** The HTTP port in a component's own configuration, if this node has that. */
export function componentPort({ product }: RingKnowledge, component: string): number | undefined {
  const settings = product?.sources.own(component);
  return product && settings && httpOf(product.facts, settings).port;
}

function onlyPort(all: readonly { readonly port?: number | undefined }[]): number | undefined {
  const port = all[0]?.port;
  return all.every((one) => one.port === port) ? port : undefined;
}
