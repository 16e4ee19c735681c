interface Placed {
  readonly id: string;
  /** `host:port`. */
  readonly addr: string;
}

/**
 * The /24 network that some instances share with no other, such as `10.13.40.0/24`. Instances that fail together and are
 * alone in their network probably ran on one machine. Undefined for a single instance, for names and IPv6, and if the
 * ring has no other instance to tell them from.
 */
export function ownNetwork(
  ids: readonly string[],
  instances: readonly Placed[],
): string | undefined {
  const networks = instances.map(({ id, addr }) => ({
    isMeant: ids.includes(id),
    network: /^(\d+\.\d+\.\d+)\.\d+:/.exec(addr)?.[1],
  }));
  const [first, ...others] = new Set(networks.flatMap((one) => (one.isMeant ? [one.network] : [])));
  const isShared = networks.some((one) => !one.isMeant && one.network === first);
  const hasOthers = networks.some((one) => !one.isMeant);
  if (ids.length < 2 || !hasOthers || first === undefined || others.length > 0 || isShared)
    return undefined;
  return `${first}.0/24`;
}
