import { bool, ConfigError, type ConfigFault, loadConfig } from '@ml/config';
import {
  describeOptions,
  type ParsedFlags,
  parseDuration,
  parseFlags,
  rejoinFlags,
  renderYaml,
} from '@ml/config/internal';
import {
  type Fetched,
  isUrl,
  type ProductRequest,
  readConfigFile,
} from '../config/config-source.ts';
import { withDependentDefaults } from '../config/dependent-defaults.ts';
import { ringKeyOf } from '../config/flags/ring.ts';
import { configWithoutSecret } from '../config/own-secret.ts';
import {
  hasPrintedSecretFile,
  wasPrintedWhole,
  withoutRemovedOptions,
} from '../config/printed-file.ts';
import type { RingKnowledge } from '../config/ring-knowledge.ts';
import { type ServerConfig, serverSection } from '../config/server-config.ts';
import { type Skipped, skippedOf } from '../config/skipped.ts';
import { redacted } from '../contract/credentials.ts';
import { expandAs } from '../products/expand-env.ts';
import { PRODUCT_NAMES, type ProductFacts } from '../products/facts.ts';
import { httpOf, PRODUCTS, type Product, productOf } from '../products/product.ts';
import { chartOf, parseYaml, productIn } from '../products/product-file.ts';
import { ProductSettings } from '../products/settings.ts';
import { productPlaces, readProductTexts } from './product-texts.ts';
import { rootSection } from './root-section.ts';
import { INHERITED, INHERITED_DURATIONS, OF_OBSERVERS, OF_PRODUCTS } from './unset-options.ts';

/** The flags of a node. */
export interface NodeFlags extends ParsedFlags {
  /** Flags that `-config.ignore-unknown` allows, with their values: they are the product's. */
  readonly foreign: ReadonlyMap<string, string>;
  /** Keeps the files as first read, for a URL that answers late. By then a file may have changed, and a pipe is empty. */
  readonly files?: Map<string, string>;
}

/** All that the flags and files of a node say. */
export interface Loaded {
  readonly config: ServerConfig;
  readonly knowledge: RingKnowledge;
  readonly skipped: Skipped;
  readonly isPrinted: boolean;
  /** The flags of the options that were set, or inherited from the product. */
  readonly given: ReadonlySet<string>;
}

/** The default of all products. */
const GOSSIP_PORT = 7946;
/** Distinguishes a syntax error in this file from one in `-config.file`. */
const IN_PRODUCT_FILE = '-product.config, ';
const HELM_VALUES =
  '-product.config holds Helm values, which lack what the chart sets, so all settings are assumed: give the URL of a distributor';
const CLIENT_CERT = 'cluster.tls-require-client-cert';
const PRINTED_FALSE =
  'cluster.tls_require_client_cert: false counts as auto in a file that -print.config wrote. To admit any TLS client, remove cluster.tls_allowed_names from the file';

export function readFlags(given: readonly string[]): NodeFlags {
  const argv = rejoinFlags(given);
  const parsed = parseFlags(rootSection, argv);
  // Errors quote stray arguments, and one may be a URL that lost its flag.
  const flags = { ...parsed, positional: parsed.positional.map(redacted) };
  if (!isOn(flags, 'config.ignore-unknown')) return { ...flags, foreign: new Map() };
  const unknown = flags.faults.flatMap(({ unknownKey }) => unknownKey ?? []);
  return {
    ...flags,
    faults: flags.faults.filter(({ unknownKey }) => unknownKey === undefined),
    foreign: new Map(unknown.map((name) => [name, foreignValue(argv, name)])),
  };
}

export function isOn({ texts }: ParsedFlags, flag: string): boolean {
  const text = texts.get(flag)?.at(-1);
  return text !== undefined && bool().readText(text) === true;
}

/** The requests that {@link readConfig} needs the answers to. @throws {ConfigError} */
export function productRequestsOf(flags: ParsedFlags): readonly ProductRequest[] {
  if (flags.faults.length > 0) return [];
  const urls = productPlaces(flags).filter(isUrl);
  const bearerTokenFile = last(flags, 'product.bearer-token-file') || undefined;
  const tenant = last(flags, 'product.tenant') || undefined;
  if (urls.length > 0) return urls.map((url) => ({ url, bearerTokenFile, tenant }));
  if (bearerTokenFile === undefined && tenant === undefined) return [];
  const flag = tenant === undefined ? 'product.bearer-token-file' : 'product.tenant';
  const message = `-${flag} has no effect unless -product.config is a URL`;
  throw new ConfigError([{ source: 'flag', flag, message }]);
}

/**
 * Reads the files that the flags name. S-3
 * @param fetched what the URLs of `-product.config` have answered.
 * @throws {ConfigError} with all validation errors @throws {ConfigFileError}
 */
export function readConfig(
  flags: NodeFlags,
  env: NodeJS.ProcessEnv,
  ...fetched: readonly Fetched[]
): Loaded {
  // With wrong flags no file is read: the errors in the flags come first.
  const read = (flag: string): string | undefined => {
    const path = last(flags, flag);
    if (path === '' || flags.faults.length > 0) return undefined;
    return readConfigFile(flag, path, flags.files);
  };
  const isExpanding = isOn(flags, 'config.expand-env');
  const expand = (facts: ProductFacts, text: string): string =>
    isExpanding ? expandAs(facts.name, text, env) : text;
  const namedAs = PRODUCT_NAMES.find((name) => name === last(flags, 'product.name'));
  const named = namedAs && PRODUCTS[namedAs];

  const ignoreUnknownKeys = isOn(flags, 'config.ignore-unknown');
  const file = read('config.file');
  const given = readProductTexts(flags, fetched, flags.files);
  const otherFile = given.texts.at(-1)?.text;
  const canBeShared = file !== undefined && ignoreUnknownKeys;
  const shared = canBeShared ? ((otherFile ? undefined : named) ?? productIn(file)) : undefined;
  const { yaml, warnings: outdated } = withoutRemovedOptions(
    shared ? expand(shared, file ?? '') : (file ?? ''),
  );
  const unknownKeys: ConfigFault[] = [];
  const load = (argv: ParsedFlags, onIgnoredKey: (error: ConfigFault) => void = () => {}) =>
    withHints(() =>
      loadConfig(rootSection, {
        argv,
        // What the product's rules have expanded is not expanded again.
        yaml: shared && isExpanding ? yaml.replaceAll('$', '$$$$') : yaml,
        env: isExpanding ? env : undefined,
        ignoreUnknownKeys,
        onIgnoredKey,
      }),
    );
  const written = load(flags, (error) => unknownKeys.push(error));

  const tree = parseYaml(shared || !isExpanding ? yaml : yaml.replace(/\$\{[^}\n]*\}+/g, 'x'));
  const own = new ProductSettings(tree);
  const options = describeOptions(rootSection);
  const isSet = ({ flag, yamlPath }: (typeof options)[number]): boolean =>
    flags.texts.has(flag) || (yamlPath !== undefined && own.below({ yaml: yamlPath }).size > 0);
  const explicit = options.filter(isSet).map(({ flag }) => flag);

  // Products have some of our flags, such as -ring.prefix. Their keys stand for those flags only in an observer's printed file, or
  // a handwritten file would move the product's rings. Its mark is the key values.file_path, for which an observer has no use.
  const wasPrinted =
    !shared && written.ring.mode === 'observer' && own.below({ yaml: 'values.file_path' }).size > 0;
  const productFlags = new Map([...(wasPrinted ? changedTexts(written) : []), ...flags.foreign]);
  for (const [flag, texts] of flags.texts) productFlags.set(flag, texts.join());
  const texts = new Map(flags.texts);
  let product: Product | undefined;
  let sources = [new ProductSettings(tree, productFlags)];
  const chart = otherFile === undefined ? undefined : chartOf(otherFile);
  if (chart !== undefined) product = productOf(chart);
  else if (otherFile !== undefined) {
    const facts = named ?? productIn(otherFile) ?? unrecognised(otherFile);
    sources = given.texts.map(({ place, text }) => {
      const where =
        given.texts.length > 1 ? `-product.config ${redacted(place)}, ` : IN_PRODUCT_FILE;
      const theirs = parseYaml(isUrl(place) ? text : expand(facts, text), where);
      return new ProductSettings(theirs, productFlags);
    });
    product = productOf(facts, sources);
    for (const { flag, yamlPath = '' } of options.filter((one) => !isSet(one))) {
      const text = inherited(flag, yamlPath, sources);
      if (text) texts.set(flag, flag === 'memberlist.join' ? text.split(',') : [text]);
    }
  } else if (shared) product = productOf(shared, sources);
  else if (named) product = productOf(named);

  const hasPrintedFalse =
    written.cluster.tlsRequireClientCert === false &&
    !flags.texts.has(CLIENT_CERT) &&
    wasPrintedWhole(tree);
  if (hasPrintedFalse) texts.set(CLIENT_CERT, ['auto']);
  const { program, ...loaded } = load({ ...flags, texts });
  const config = configWithoutSecret(loaded, env);
  const ringOptions = explicit.filter((flag) => flag.startsWith('ring.'));
  const isAskedFor = otherFile !== undefined || named !== undefined;
  const observes =
    product !== undefined &&
    ringOptions.every((flag) => (isAskedFor ? OF_OBSERVERS : OF_PRODUCTS).test(flag));
  const known = {
    flags: options.map(({ flag }) => flag),
    keys: options.flatMap(({ yamlPath }) => yamlPath ?? []),
  };
  const unusedFlags = [...flags.foreign.keys()].filter((flag) =>
    sources.every(({ usedFlags }) => !usedFlags.has(flag)),
  );
  const skipped = skippedOf(unusedFlags, unknownKeys, known, own);
  const warnings = [
    ...skipped.warnings,
    ...given.warnings,
    ...outdated,
    ...(hasPrintedFalse && config.memberlist.tlsEnabled ? [PRINTED_FALSE] : []),
    ...(chart ? [HELM_VALUES] : []),
    ...explicit
      .filter(
        (flag) =>
          product === undefined && /^product\.(probe-ready|behind-service|ring-labels)$/.test(flag),
      )
      .map((flag) => `-${flag} needs -product.config or -product.name`),
  ];
  checkMemberFlags(config, observes, explicit);
  const isObserver = product !== undefined && (observes || config.ring.mode === 'observer');
  const isMovable = (...ports: readonly string[]): boolean =>
    isObserver && !ports.some((flag) => explicit.includes(flag));
  const joinMembers =
    isObserver &&
    config.memberlist.joinMembers.length === 0 &&
    !explicit.includes('memberlist.join')
      ? given.texts.flatMap(({ place }, at) => gossipAddressAt(place, sources[at]) ?? [])
      : config.memberlist.joinMembers;
  const joining = { ...config, memberlist: { ...config.memberlist, joinMembers } };
  const isOnKubernetes = product?.joinsService === true || Boolean(env['KUBERNETES_SERVICE_HOST']);
  const configHosts = given.texts.flatMap(
    ({ place }, at) => httpAddressAt(place, product, sources[at]) ?? [],
  );
  const hosts = [...configHosts, ...(product?.services ?? []).flatMap((one) => one.sources)];
  const namesService = [...joinMembers, ...hosts.map(({ host }) => host)].some((name) =>
    /\.svc\b/.test(name),
  );
  return {
    config: withDependentDefaults(
      product ? beside(product, joining, observes, ringOptions) : config,
      explicit,
      [...flags.texts.keys()],
    ),
    knowledge: {
      explicit: new Set(ringOptions),
      product,
      asksForSecret:
        flags.texts.has('secret.file') ||
        (explicit.includes('secret.file') && !hasPrintedSecretFile(tree)),
      observesByDefault: observes && !isAskedFor,
      followsData: (observes || config.ring.mode === 'observer') && !namesRing(config, ringOptions),
      isOnKubernetes,
      isBehindService:
        program.productBehindService === 'auto'
          ? isOnKubernetes || namesService
          : program.productBehindService === 'true',
      searchesProduct: isObserver && config.cluster.rejoinIntervalMs > 0 && !config.compat.strict,
      configHosts,
      unread: productPlaces(flags)
        .filter(isUrl)
        .flatMap((url, at) => (fetched[at] instanceof Error ? redacted(url) : [])),
      hasDerivedSeeds: joinMembers.length > config.memberlist.joinMembers.length,
      httpPort: program.productHttpPort || sidecarPort(config),
      skipsProbes: !program.productProbeReady,
      usesProductLabels: program.productRingLabels,
      movablePorts: {
        http: isMovable('server.http-listen-port'),
        gossip: isMovable('memberlist.bind-port', 'memberlist.advertise-port'),
      },
    },
    skipped: { ...skipped, warnings, unread: given.unread },
    isPrinted: program.printConfig,
    given: new Set([...explicit, ...texts.keys()]),
  };
}

/** The options that differ from their defaults, as their flags would give them. */
function changedTexts(config: ServerConfig): readonly (readonly [string, string])[] {
  const changed = new ProductSettings(
    parseYaml(renderYaml(serverSection, config, { show: 'changed' })),
  );
  return describeOptions(serverSection)
    .filter(({ yamlPath }) => yamlPath !== undefined && changed.has(yamlPath))
    .map(({ flag, yamlPath: yaml = '' }) => [flag, [...changed.below({ yaml }).values()].join()]);
}

/** Where the process behind a URL listens, which may not be the port of the URL. Undefined for a file. */
function httpAddressAt(
  place: string,
  product: Product | undefined,
  settings: ProductSettings | undefined,
): { readonly host: string; readonly port: number | undefined } | undefined {
  if (!product || !settings || !isUrl(place) || !URL.canParse(place)) return undefined;
  return {
    host: new URL(place).hostname.replace(/^\[|\]$/g, ''),
    port: httpOf(product.facts, settings).port,
  };
}

/** Where the process behind a URL gossips. Undefined for a file. */
function gossipAddressAt(place: string, settings: ProductSettings | undefined): string | undefined {
  if (!isUrl(place) || !URL.canParse(place)) return undefined;
  const block = settings?.below({ yaml: 'memberlist' });
  // As in dskit, the advertised port counts only with an advertised address.
  const port = Number(block?.get(block.get('advertise_addr') ? 'advertise_port' : 'bind_port'));
  return `${new URL(place).hostname}:${Number.isInteger(port) && port > 0 && port < 65_536 ? port : GOSSIP_PORT}`;
}

/** The product's value for one of our options, if we take it over. */
function inherited(
  flag: string,
  yaml: string,
  sources: readonly ProductSettings[],
): string | undefined {
  if (INHERITED.test(flag)) return sources.map((one) => one.text({ yaml })).findLast(Boolean);
  if (!INHERITED_DURATIONS.test(flag)) return undefined;
  // A value that we cannot use, such as a variable, must not keep the observer from starting.
  const leastMs = flag === 'memberlist.stream-timeout' ? 1 : 0;
  return sources
    .map((one) => one.below({ yaml }).get('') ?? '')
    .findLast((text) => (parseDuration(text) ?? -1) >= leastMs);
}

/** @throws {ConfigError} for options of the health check or the values that would have no effect */
function checkMemberFlags(
  { healthCheck, ring, values }: ServerConfig,
  observes: boolean,
  explicit: readonly string[],
): void {
  const flag = 'health-check.url';
  const refuse = (message: string): never => {
    throw new ConfigError([{ source: 'check', flag, message }]);
  };
  const other = explicit.find((one) => one.startsWith('health-check.'));
  if (other !== undefined && !explicit.includes(flag)) refuse(`-${other} needs -${flag}`);
  if (values.filePath !== '' && (observes || ring.mode === 'observer')) {
    const message =
      '-values.file-path has no effect in an observer, which hands no stored values to others: remove it, or set -ring.mode=member';
    throw new ConfigError([{ source: 'check', flag: 'values.file-path', message }]);
  }
  if (healthCheck.url !== '' && (observes || ring.mode === 'observer')) {
    refuse(
      `-${flag} has no effect in an observer, which is in no ring: remove it, or set -ring.mode=member`,
    );
  }
}

/** A sidecar registers its service's port, but the restart gate needs the sidecar's `/ready`. */
function sidecarPort({ healthCheck, ring, server }: ServerConfig): number | undefined {
  return (healthCheck.url !== '' && ring.instancePort > 0 && server.httpListenPort) || undefined;
}

/** Makes an observer watch the product's main ring, and keeps a member out of all its rings. */
function beside(
  { facts, rings }: Product,
  config: ServerConfig,
  observes: boolean,
  explicit: readonly string[],
): ServerConfig {
  const { ring } = config;
  if (observes || ring.mode === 'observer') {
    const observe = namesRing(config, explicit)
      ? ring.observe
      : rings.slice(0, 1).map(({ key }) => key);
    return { ...config, ring: { ...ring, mode: 'observer', observe } };
  }
  const taken = rings.find(({ key }) => key === ringKeyOf(ring));
  if (taken === undefined || ring.joinForeign) return config;
  const message = `-ring.key names ${taken.key}, the ${taken.facts.name} ring of ${facts.title}: a member would get requests that it cannot answer. Use another key or -ring.mode=observer, or insist with -ring.join-foreign`;
  throw new ConfigError([{ source: 'check', flag: 'ring.key', message }]);
}

function namesRing({ ring }: ServerConfig, explicit: readonly string[]): boolean {
  return ring.observe.length > 0 || explicit.includes('ring.key');
}

function unrecognised(text: string): never {
  // A mistake of syntax is the likelier cause.
  parseYaml(text, IN_PRODUCT_FILE);
  const message = `-product.config has no key that identifies its product: add -product.name with one of ${PRODUCT_NAMES.join(', ')}`;
  throw new ConfigError([{ source: 'yaml', flag: 'product.config', message }]);
}

/** Says which flag helps if a flag or a key is that of another program, or if a value has a variable. */
function withHints<T>(load: () => T): T {
  try {
    return load();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const hints: string[] = [];
    const unknown = error.faults.find(({ unknownKey }) => unknownKey !== undefined);
    if (unknown !== undefined) {
      const what = unknown.source === 'flag' ? 'If the flags are those' : 'If the file is that';
      hints.push(`${what} of Pyroscope, Mimir, Loki or Tempo, add -config.ignore-unknown.`);
    }
    if (error.faults.some(({ hasVariable }) => hasVariable)) {
      hints.push('To replace variables in the file, add -config.expand-env.');
    }
    const added = hints.map((message) => ({ source: 'yaml', message }) as const);
    throw new ConfigError([...error.faults, ...added], { cause: error });
  }
}

function last({ texts }: ParsedFlags, flag: string): string {
  return texts.get(flag)?.at(-1) ?? '';
}

/** The last value of a flag whose type we do not know: `-name=value`, `-name value`, or `-name` for true. */
function foreignValue(argv: readonly string[], name: string): string {
  const at = argv.findLastIndex((one) => /^--?([^=]*)/.exec(one)?.[1] === name);
  const [given = '', next = '-'] = argv.slice(at);
  if (given.includes('=')) return given.slice(given.indexOf('=') + 1);
  return next.startsWith('-') ? 'true' : next;
}
