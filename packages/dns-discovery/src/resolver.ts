/** An SRV record. The target has no dot at the end. */
export interface SrvRecord {
  readonly target: string;
  readonly port: number;
  readonly priority: number;
  readonly weight: number;
}

/**
 * Queries DNS. `@ml/dns-discovery/node` has a real one, `@ml/dns-discovery/testing` one with records in memory. A name
 * that does not exist gives an empty list. All other failures are errors.
 */
export interface Resolver {
  /**
   * Whether the resolver appends search domains to names that do not end in a dot. SRV targets are fully qualified, so
   * a dot is appended to them if this is true. Default false.
   */
  readonly hasSearchList?: boolean;
  /** The IPv4 and IPv6 addresses of a host name. For an IP, the result is that IP. */
  lookupAddresses(
    host: string,
    options: {
      readonly signal?: AbortSignal;
      /** Called before a result that lacks one address family because its query failed. A resolver need not call it. */
      readonly onFamilyFailed?: (error: unknown) => void;
    },
  ): Promise<readonly string[]>;
  /** The SRV records of a name, sorted by priority. Those with the same priority come in random order, by their weight. */
  lookupSrv(
    name: string,
    options: { readonly signal?: AbortSignal },
  ): Promise<readonly SrvRecord[]>;
}
