/** What keeps a member from its cluster, and what to do about it. */
export interface Problem {
  readonly type: string;
  readonly cause: string;
  readonly fix: string;
}

const problem =
  (type: string, cause: (at: string) => string, fix: string) =>
  (at: string): Problem => ({ type, cause: cause(at), fix });

/** The problems that an address can have. */
export const problems = {
  url: problem(
    'url',
    (at) => `${at} is a URL, not an address`,
    'Write host:port of the gossip port without http://, such as 10.0.0.1:7946.',
  ),
  refused: problem(
    'refused',
    (at) => `nobody listens at ${at}`,
    'Check that the node runs there, and that the port is its -memberlist.bind-port (usually 7946).',
  ),
  timeout: problem(
    'timeout',
    (at) => `${at} does not answer at all`,
    'Let this port through the firewalls and network policies between the two, and check that the host is up.',
  ),
  unreachable: problem(
    'unreachable',
    (at) => `there is no route to ${at}`,
    'Check the IP and the routes of this machine.',
  ),
  http: problem(
    'http',
    (at) => `${at} is an HTTP port, not the gossip port`,
    'Join the port of -memberlist.bind-port (usually 7946) instead.',
  ),
  tlsThere: problem(
    'tls-there',
    (at) => `${at} wants TLS, and this node has none`,
    'Set -memberlist.tls-enabled with a certificate here, or -secret.file if the cluster has a secret.',
  ),
  tlsHere: problem(
    'tls-here',
    (at) => `this node uses TLS, and ${at} does not`,
    'Set -memberlist.tls-enabled, or the secret, on all members or on none.',
  ),
  plainGossip: problem(
    'plain-gossip',
    (at) => `${at} is a memberlist on HashiCorp's network (UDP and TCP), not on dskit's (TCP only)`,
    "Join members of dskit or ml-server: Consul, Serf and other users of hashicorp/memberlist cannot share a cluster with them. A program can join this one with joinMemberlist({ network: 'hashicorp' }).",
  ),
  noLabelThere: problem(
    'other-label',
    (at) => `${at} has no cluster label, and this node has one`,
    'Remove -memberlist.cluster-label here, or set the same one on all members.',
  ),
  otherLabel: problem(
    'other-label',
    (at) => `${at} hangs up without an answer, as members with another cluster label do`,
    "Give this node the -memberlist.cluster-label that the members there have. With that label, the doctor can also tell whether they are on HashiCorp's network.",
  ),
  labelOrCertificate: problem(
    'other-label',
    (at) =>
      `${at} hangs up without an answer: it has another cluster label, or refuses our certificate`,
    'Compare -memberlist.cluster-label and the secret or -memberlist.tls-ca-path of both, and check that our certificate allows clientAuth. The log of that member says which it is.',
  ),
  mute: problem(
    'mute',
    (at) => `${at} accepts the connection but sends nothing`,
    'Check that the port is the gossip port of a member, and that its process does not hang.',
  ),
  foreign: problem(
    'foreign',
    (at) => `${at} speaks another protocol`,
    'Join the port of -memberlist.bind-port (usually 7946) of a member.',
  ),
  itself: problem(
    'itself',
    (at) => `${at} is this node itself`,
    'Name another member as well. The first node of a new cluster has nobody to join: then all is well. If that is another process, pass the -memberlist.bind-port of the one that cannot join.',
  ),
  noAddress: problem(
    'dns',
    (at) => `DNS has no address for ${at}`,
    'Check the name. If it is a headless Service, set publishNotReadyAddresses: true on it: otherwise it lists only ready pods, and no pod is ready before it has joined.',
  ),
  notDialledBack: problem(
    'not-dialled-back',
    (at) => `the members cannot reach this node at ${at}, the address that it advertises`,
    'Set -memberlist.advertise-addr to an IP that they can reach, and let its port through the firewalls.',
  ),
} as const;

const withFix =
  (base: (at: string) => Problem, fix: string) =>
  (at: string): Problem => ({ ...base(at), fix });

/** Replace those of {@link problems} beside a Grafana product, which supports TLS but no secret. */
export const productProblems = {
  tlsThere: withFix(
    problems.tlsThere,
    "Set -memberlist.tls-enabled here, with a certificate that the product's members trust.",
  ),
  tlsHere: withFix(
    problems.tlsHere,
    "Turn encryption off on this node, or set -memberlist.tls-enabled on all of the product's members.",
  ),
  labelOrCertificate: withFix(
    problems.labelOrCertificate,
    'Compare -memberlist.cluster-label and -memberlist.tls-ca-path of both. The log of that member says which it is.',
  ),
} as const;

/** The port is wrong: gossip answers at the usual one. */
export function wrongPort(at: string, right: string): Problem {
  return { type: 'wrong-port', cause: `the members are not at ${at}`, fix: `Join ${right}.` };
}

/** Seeds answer, but belong to different clusters. */
export function separateSeeds(one: string, other: string): Problem {
  return {
    type: 'split',
    cause: `${one} and ${other} are in separate clusters, which a node that joins both would merge`,
    fix: 'If they belong together, list members of both in -memberlist.join everywhere. If not, remove one here and give each cluster its own -memberlist.cluster-label.',
  };
}

/** The seed answers, but a member that it knows does not. */
export function unreachableMember(name: string, { cause }: Problem): Problem {
  return {
    type: 'member-unreachable',
    cause: `the member ${name} cannot be reached at the address that it advertises: ${cause}`,
    fix: `Unless ${name} has just stopped, check its -memberlist.advertise-addr and -memberlist.advertise-port, and the firewalls between all members, not only the seeds.`,
  };
}

/** A live member at another address has the name of this node. */
export function nameTaken(name: string, at: string): Problem {
  return {
    type: 'name-taken',
    cause: `the member at ${at} has the name of this node, ${name}`,
    fix: 'Give each node its own -memberlist.nodename, or leave -memberlist.randomize-node-name on.',
  };
}

/** Some addresses of a name lead to no member. */
export function staleDns(name: string, stale: readonly string[]): Problem {
  return {
    type: 'stale-dns',
    cause: `${name} still leads to ${stale.join(', ')}, where no member answers`,
    fix: 'Remove the old records from DNS, or start the members that are missing.',
  };
}

/** A TLS handshake failed. Its message has the cause, and often what to do after a semicolon. */
export function tlsProblem(message: string): Problem {
  const [cause = message, advice] = message.split('; ');
  if (advice === undefined) return described('tls', cause);
  const fix = advice.replace(/ \([^)]*\)$/, '');
  return { type: 'tls', cause, fix: `${fix.charAt(0).toUpperCase()}${fix.slice(1)}.` };
}

/** A problem whose message is of another part. */
export function described(type: 'address' | 'dns' | 'tls' | 'refusal', cause: string): Problem {
  const fixes = {
    address: 'Write host:port, such as 10.0.0.1:7946, or dns+name:port.',
    dns: 'Check the name, and that the DNS servers of this machine are up and resolve its zone for this client.',
    tls: 'Compare the certificates and the -memberlist.tls-* flags of both members.',
    refusal: 'Read the log of that member.',
  };
  return { type, cause, fix: fixes[type] };
}
