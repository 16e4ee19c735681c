// Reads the workloads in the output of `helm template` or `kubectl get`. It knows Kubernetes, and no product.
import { posix } from 'node:path';
import { syntaxFaults } from '@ml/config/internal';
import { errorMessage } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { isNode, isScalar, LineCounter, parseAllDocuments } from 'yaml';
import { SimUsageError } from '../../errors.ts';
import { valueAt } from '../config-tree.ts';

type Path = readonly (string | number)[];

/** A Kubernetes object. */
interface Manifest {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  readonly at: (...path: Path) => unknown;
  /** The line of a value in the whole input, and whether its text follows that line as it is. */
  readonly place: (...path: Path) => { readonly line: number; readonly isLiteral: boolean };
}

/** A value, and the line of the input that holds it. */
export interface Placed {
  readonly text: string;
  readonly line: number;
}

/** A file in a ConfigMap or Secret. */
export interface MountedFile extends Placed {
  readonly name: string;
  /** Whether line n of the file is line `line + n` of the input. */
  readonly isLiteral: boolean;
}

/** One container of a Deployment, a StatefulSet or a Pod. */
export interface Workload {
  readonly name: string;
  readonly namespace: string;
  readonly line: number;
  readonly image: string;
  /** Undefined if neither the workload nor an autoscaler names a number. */
  readonly replicas: Placed | undefined;
  /** Of the pod, together with its node selector. */
  readonly labels: Readonly<Record<string, unknown>>;
  /** By name, without dashes. */
  readonly flags: ReadonlyMap<string, Placed>;
  /** A variable whose value is not in the input is `$NAME`. */
  readonly env: Readonly<Record<string, string>>;
  /** The objects in `envFrom` that the input lacks, such as `Secret keys`. */
  readonly unreadEnv: readonly string[];
  /** Whether a Service sends it requests only while it is ready. Undefined if it has a probe, and the input no Services. */
  readonly isBehindService: boolean | undefined;
  /** Undefined if no ConfigMap or Secret is mounted there. @throws {SimUsageError} if the input lacks that object */
  readonly file: (path: Placed) => MountedFile | undefined;
}

const HOLDERS = { configMap: 'ConfigMap', secret: 'Secret' };
const CONTROLLERS = ['Deployment', 'StatefulSet'];

/** Whether a text seems to have workloads. */
export function isManifests(text: string): boolean {
  return /(^|[{,])[ -]*"?kind"?: *["']?(Deployment|StatefulSet|Pod)\b/m.test(text);
}

/** Whether a text has Kubernetes objects, but none with pods or files, as `kubectl get` prints for a wrong namespace. */
export function isWithoutConfig(text: string): boolean {
  const hasFiles = /(^|[{,])[ -]*"?kind"?: *["']?(ConfigMap|Secret)\b/m.test(text);
  return /^\s*\{\s*"apiVersion":|^apiVersion:/m.test(text) && !hasFiles && !isManifests(text);
}

/** The workloads of Kubernetes manifests; none for any other text. @throws {SimUsageError} for mistakes of syntax */
export function workloadsIn(text: string): readonly Workload[] {
  if (!isManifests(text)) return [];
  const all = manifestsIn(text);
  const controllers = all.filter(({ kind }) => CONTROLLERS.includes(kind));
  // Beside their controllers, as in `kubectl get all`, pods would count twice.
  const owners = controllers.length > 0 ? controllers : all.filter(({ kind }) => kind === 'Pod');
  return owners.flatMap((owner) => {
    const pod = owner.kind === 'Pod' ? [] : ['spec', 'template'];
    return listOf(owner.at(...pod, 'spec', 'containers')).map((_, at) =>
      workloadOf(owner, pod, at, all),
    );
  });
}

function manifestsIn(text: string): readonly Manifest[] {
  const lineCounter = new LineCounter();
  const lineAt = (offset = 0): number => lineCounter.linePos(offset).line;
  const options = { lineCounter, uniqueKeys: false, merge: true, prettyErrors: false } as const;
  return parseAllDocuments(text, { ...options, logLevel: 'error' }).flatMap((document) => {
    const [fault] = syntaxFaults(document, text);
    if (fault !== undefined)
      throw new SimUsageError(`line ${lineAt(fault.offset)}: ${fault.message}`);
    let content: unknown;
    try {
      content = document.toJS();
    } catch (cause) {
      throw new SimUsageError(`line ${lineAt(document.range[0])}: ${errorMessage(cause)}`, {
        cause,
      });
    }
    const items = valueAt(content, ['items']);
    const roots: readonly Path[] = Array.isArray(items)
      ? items.map((_, at) => ['items', at])
      : [[]];
    return roots.map((root): Manifest => {
      const at = (...path: Path): unknown => valueAt(content, [...root, ...path]);
      const place = (...path: Path): ReturnType<Manifest['place']> => {
        const node: unknown = document.getIn([...root, ...path], true);
        if (!isNode(node) && path.length > 0) return place(...path.slice(0, -1));
        const line = lineAt((isNode(node) ? node : document).range?.[0]);
        return { line, isLiteral: isScalar(node) && node.type === 'BLOCK_LITERAL' };
      };
      const [name, namespace] = [
        textOf(at('metadata', 'name')),
        textOf(at('metadata', 'namespace')),
      ];
      return { kind: textOf(at('kind')), name, namespace, at, place };
    });
  });
}

function workloadOf(owner: Manifest, pod: Path, index: number, all: readonly Manifest[]): Workload {
  const container = [...pod, 'spec', 'containers', index];
  const neighbours = all.filter(
    ({ namespace }) => namespace === owner.namespace || !namespace || !owner.namespace,
  );
  const { env, unreadEnv } = environmentOf(owner.at(...container), neighbours);
  const words = ['command', 'args'].flatMap((key) =>
    listOf(owner.at(...container, key)).flatMap((word, at) => {
      const { line } = owner.place(...container, key, at);
      return wordsOf(expanded(word, env)).map((text) => ({ text, line }));
    }),
  );
  const ownerName = textOf(owner.at('metadata', 'generateName')).replace(/-$/, '');
  return {
    name: ownerName || owner.name,
    namespace: owner.namespace,
    line: owner.place('kind').line,
    image: textOf(owner.at(...container, 'image')),
    replicas: replicasOf(owner, neighbours),
    labels: {
      ...Object(owner.at(...pod, 'spec', 'nodeSelector')),
      ...Object(owner.at(...pod, 'metadata', 'labels')),
    },
    flags: flagsOf(words),
    env,
    unreadEnv,
    // A TCP probe passes whatever /ready says.
    isBehindService:
      owner.at(...container, 'readinessProbe') &&
      !owner.at(...container, 'readinessProbe', 'tcpSocket')
        ? isSelected(owner.at(...pod, 'metadata', 'labels'), neighbours)
        : false,
    file: (path) => {
      const mounts = listOf(owner.at(...container, 'volumeMounts'));
      const source = sourcesOf(path.text, mounts, listOf(owner.at(...pod, 'spec', 'volumes')));
      return fileOf(path, source, neighbours);
    },
  };
}

/** As the kubelet builds it: `envFrom` in its order, then `env`. */
function environmentOf(
  container: unknown,
  all: readonly Manifest[],
): Pick<Workload, 'env' | 'unreadEnv'> {
  const env: Record<string, string> = Object.create(null);
  const unreadEnv: string[] = [];
  for (const entry of listOf(valueAt(container, ['envFrom']))) {
    for (const { kind, name } of referencesIn(entry, 'Ref')) {
      const holder = all.find((one) => one.kind === kind && one.name === name);
      if (holder === undefined) unreadEnv.push(`${kind} ${name}`);
      const prefix = textOf(valueAt(entry, ['prefix']));
      for (const key of ['data', 'stringData'].flatMap((field) =>
        Object.keys(holder?.at(field) ?? {}),
      ))
        env[prefix + key] = contentOf({ kind, name, key }, all)?.text ?? '';
    }
  }
  for (const variable of listOf(valueAt(container, ['env']))) {
    const name = textOf(valueAt(variable, ['name']));
    const from = valueAt(variable, ['valueFrom']);
    const [source] = referencesIn(from, 'KeyRef');
    env[name] = from
      ? ((source && contentOf(source, all)?.text) ?? `$${name}`)
      : expanded(valueAt(variable, ['value']), env);
  }
  return { env, unreadEnv };
}

function referencesIn(block: unknown, suffix: 'Ref' | 'KeyRef'): readonly Source[] {
  return Object.entries(HOLDERS).flatMap(([field, kind]) => {
    const reference = valueAt(block, [field + suffix]);
    return isRecord(reference)
      ? [{ kind, name: textOf(reference['name']), key: textOf(reference['key']) }]
      : [];
  });
}

function expanded(value: unknown, env: Workload['env']): string {
  return textOf(value).replace(/\$\((\w+)\)/g, (whole, name) => env[name] ?? whole);
}

/** Whether a Service that drops unready pods selects these labels. Undefined if there are no Services. */
function isSelected(labels: unknown, all: readonly Manifest[]): boolean | undefined {
  const services = all.filter(({ kind }) => kind === 'Service');
  if (services.length === 0) return undefined;
  return services.some(({ at }) => {
    const selector = Object.entries(at('spec', 'selector') ?? {});
    return (
      at('spec', 'publishNotReadyAddresses') !== true &&
      selector.length > 0 &&
      selector.every(([key, value]) => valueAt(labels, [key]) === value)
    );
  });
}

/** With an autoscaler, a chart leaves the number out. */
function replicasOf(owner: Manifest, all: readonly Manifest[]): Placed | undefined {
  if (owner.kind === 'Pod') return { text: '1', line: owner.place().line };
  const scalers = all.filter(({ at }) => at('spec', 'scaleTargetRef', 'name') === owner.name);
  const [found] = [owner, ...scalers].flatMap(({ at, place }) =>
    ['replicas', 'minReplicas', 'minReplicaCount']
      .map((key) => ({ text: textOf(at('spec', key)), line: place('spec', key).line }))
      .filter(({ text }) => text !== ''),
  );
  return found;
}

/** The script of `sh -c` has several arguments in one string. */
function wordsOf(argument: string): readonly string[] {
  if (argument.startsWith('-') || !/\s-/.test(argument)) return [argument];
  return argument.split(/[\s\\]+/).map((word) => word.replace(/["']/g, ''));
}

/** As Go's package flag: one or two dashes, the value after `=` or in the next argument, and the last one wins. */
function flagsOf(words: readonly Placed[]): ReadonlyMap<string, Placed> {
  return new Map(
    words.flatMap(({ text, line }, at) => {
      const [, name, value] = /^--?([\w.-]+)(?:=(.*))?$/s.exec(text) ?? [];
      const next = words[at + 1]?.text;
      const given = value ?? (!next || next.startsWith('-') ? 'true' : next);
      return name === undefined ? [] : [[name, { text: given, line }] as const];
    }),
  );
}

/** An object that may hold a mounted file or a variable, and its key there. */
interface Source {
  readonly kind: string;
  readonly name: string;
  readonly key: string;
}

function sourcesOf(
  path: string,
  mounts: readonly unknown[],
  volumes: readonly unknown[],
): readonly Source[] {
  const [mount] = mounts
    .map((one) => ({
      name: valueAt(one, ['name']),
      subPath: textOf(valueAt(one, ['subPath'])),
      rest: posix.relative(
        posix.join('/', textOf(valueAt(one, ['mountPath']))),
        posix.join('/', path),
      ),
    }))
    .filter(({ rest }) => !rest.startsWith('..'))
    .sort((a, b) => a.rest.length - b.rest.length);
  if (mount === undefined) return [];
  const inVolume = posix.join(mount.subPath, mount.rest);
  const volume = volumes.find((one) => valueAt(one, ['name']) === mount.name);
  return [volume, ...listOf(valueAt(volume, ['projected', 'sources']))].flatMap((one) =>
    Object.entries(HOLDERS).flatMap(([field, kind]) => {
      const source = valueAt(one, [field]);
      if (!isRecord(source)) return [];
      const item = listOf(source['items']).find((each) => valueAt(each, ['path']) === inVolume);
      const key = textOf(valueAt(item, ['key'])) || inVolume;
      return [{ kind, name: textOf(source['name'] ?? source['secretName']), key }];
    }),
  );
}

function fileOf(
  path: Placed,
  sources: readonly Source[],
  all: readonly Manifest[],
): MountedFile | undefined {
  const [file] = sources.flatMap((source) => contentOf(source, all) ?? []);
  const [first] = sources;
  if (file !== undefined || first === undefined) return file;
  throw new SimUsageError(
    `line ${path.line}: the manifests lack ${JSON.stringify(first.key)} of the ${first.kind} ${JSON.stringify(first.name)}, which this container reads: add that object, as with kubectl get deployments,statefulsets,${first.kind.toLowerCase()}s -o yaml`,
  );
}

function contentOf({ kind, name, key }: Source, all: readonly Manifest[]): MountedFile | undefined {
  const holder = all.find((one) => one.kind === kind && one.name === name);
  const field = ['stringData', 'data'].find((one) => holder?.at(one, key) !== undefined);
  if (holder === undefined || field === undefined) return undefined;
  const content = textOf(holder.at(field, key));
  const { line, isLiteral } = holder.place(field, key);
  if (kind === 'ConfigMap' || field === 'stringData')
    return { name: key, text: content, line, isLiteral };
  return { name: key, text: Buffer.from(content, 'base64').toString(), line, isLiteral: false };
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function textOf(value: unknown): string {
  return value === undefined || typeof value === 'object' ? '' : String(value);
}
