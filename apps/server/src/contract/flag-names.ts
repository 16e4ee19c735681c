/** The flag that sets each option that a library's message can name. */
const FLAG_OF_OPTION: ReadonlyMap<string, string> = new Map([
  ['advertiseAddress', '-memberlist.advertise-addr'],
  ['advertisePort', '-memberlist.advertise-port'],
  ['bindAddresses', '-memberlist.bind-addr'],
  ['bindPort', '-memberlist.bind-port'],
  ['cpuPercentPerAddress', '-limits.cpu-per-address'],
  ['instance.id', '-ring.instance-id'],
  ['joinForeign', '-ring.join-foreign'],
  ['mode', '-ring.mode'],
  ['tls.allowedNames', '-cluster.tls-allowed-names'],
  ['tls.caPath', '-memberlist.tls-ca-path'],
  ['tls.certPath', '-memberlist.tls-cert-path'],
  ['tls.keyPath', '-memberlist.tls-key-path'],
  ['tls.serverName', '-memberlist.tls-server-name'],
  ['tlsEnabled', '-memberlist.tls-enabled'],
  ['tombstoneTimeoutMs', '-memberlist.left-ingesters-timeout'],
]);

/** Rewrites a library's message for an operator: `the option bindPort` becomes `-memberlist.bind-port`. */
export function withFlagNames(text: string): string {
  return text.replace(
    /the option (\w+(?:\.\w+)?)/g,
    (words, option: string) => FLAG_OF_OPTION.get(option) ?? words,
  );
}
