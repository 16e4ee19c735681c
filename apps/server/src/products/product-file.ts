import { ConfigError } from '@ml/config';
import { quoteAddresses, type SyntaxFault, syntaxFaults } from '@ml/config/internal';
import { errorMessage } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { LineCounter, parseAllDocuments, parseDocument } from 'yaml';
import type { ProductFacts } from './facts.ts';
import { PRODUCTS, recognise } from './product.ts';
import { treeOf, UnresolvedAliasError } from './yaml-tree.ts';

/**
 * The product's YAML in what an operator has at hand: the file itself, the answer of its route, or the output of
 * `helm template` or `kubectl get`, which holds it in a ConfigMap or Secret.
 * @throws {ConfigError} for manifests that hold no such file, or several
 */
export function unwrap(text: string): string {
  if (!/(^|[{,]) *"?kind"?: *["']?(ConfigMap|Secret)\b/m.test(text)) return firstDocument(text);
  const manifests = looseDocuments(text).flatMap((one): readonly unknown[] =>
    isRecord(one) && Array.isArray(one['items']) ? one['items'] : [one],
  );
  const files = manifests.flatMap(filesIn).filter((file) => productIn(file.text) !== undefined);
  const [file] = files;
  if (file !== undefined && files.every((other) => other.text === file.text))
    return firstDocument(file.text);
  throw validationError(
    file === undefined
      ? "these Kubernetes manifests hold no configuration that identifies Pyroscope, Mimir, Loki or Tempo. If the chart passes flags instead, as Pyroscope's does, give -product.config the URL of a distributor"
      : `these Kubernetes manifests hold several configurations: ${files.map(({ name }) => name).join(', ')}; pass one of them`,
  );
}

/** Tempo repeats the request in its first line. Templates often end in a separator, and the products read only the first document. */
function firstDocument(given: string): string {
  const text = given.replace(/^GET \/status\/config.*/, '');
  const trimmed = text.trimEnd();
  return trimmed.endsWith('\n---') ? trimmed.slice(0, -'---'.length) : text;
}

/** Whose file this is. Its variables need not be expanded: how to expand them depends on the answer. */
export function productIn(text: string): ProductFacts | undefined {
  return recognise(looseDocuments(text.replace(/\$\{[^}\n]*\}+/g, 'x'))[0]);
}

/** The product of a Helm chart, if these are its values: they have a block of the product's name. */
export function chartOf(text: string): ProductFacts | undefined {
  const [values] = looseDocuments(text);
  return Object.values(PRODUCTS).find(({ name }) => isRecord(values) && isRecord(values[name]));
}

/** Keys that charts have for a component, or for all, and that no block of a product's configuration has. */
const CHART_KEYS = [
  'replicas',
  'replicaCount',
  'resources',
  'image',
  'extraArgs',
  'structuredConfig',
];

/** Whether these are the values of a chart. Those that set only the pods have no block of the product's name. */
export function isHelmValues(text: string): boolean {
  const [values] = looseDocuments(text);
  // The `spec` of a Kubernetes object has such keys too.
  if (isRecord(values) && 'apiVersion' in values && 'kind' in values) return false;
  const blocks = [values, ...Object.values(isRecord(values) ? values : {})].filter(isRecord);
  const hasChartKey = blocks.some((block) => CHART_KEYS.some((key) => key in block));
  return hasChartKey || chartOf(text) !== undefined;
}

/** @throws {ConfigError} for mistakes of syntax, with their lines */
export function parseYaml(given: string, where = ''): unknown {
  const text = quoteAddresses(given);
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, prettyErrors: false, uniqueKeys: false });
  const placed = ({ offset, message }: SyntaxFault) => {
    const { line, col } = lineCounter.linePos(offset);
    const hasVariable = text.slice(offset - 1, offset + 1) === '${';
    const hint = hasVariable ? '. To replace variables, add -config.expand-env' : '';
    return {
      source: 'yaml',
      line,
      message: `${where}line ${line}, column ${col}: ${message}${hint}`,
    } as const;
  };
  const errors = syntaxFaults(document, text).map(placed);
  if (errors.length > 0) throw new ConfigError(errors);
  try {
    return treeOf(document);
  } catch (error) {
    if (error instanceof UnresolvedAliasError) throw new ConfigError([placed(error)]);
    throw validationError(errorMessage(error));
  }
}

function filesIn(manifest: unknown): readonly { name: string; text: string }[] {
  if (!isRecord(manifest)) return [];
  const { kind, data, stringData } = manifest;
  const entries = (files: unknown, encoding: BufferEncoding) =>
    Object.entries(isRecord(files) ? files : {}).map(([name, content]) => ({
      name,
      text: Buffer.from(String(content), encoding).toString(),
    }));
  return [...entries(data, kind === 'Secret' ? 'base64' : 'utf8'), ...entries(stringData, 'utf8')];
}

/** What can be read of each document, whatever its mistakes. */
function looseDocuments(text: string): readonly unknown[] {
  const options = { uniqueKeys: false, logLevel: 'silent' } as const;
  return parseAllDocuments(text, options).flatMap((document) => {
    try {
      return [treeOf(document)].filter(isRecord);
    } catch (_unresolvedAlias) {
      return [];
    }
  });
}

function validationError(message: string): ConfigError {
  return new ConfigError([{ source: 'yaml', message }]);
}
