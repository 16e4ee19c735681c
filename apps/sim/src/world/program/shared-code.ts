import type { Metafile } from 'esbuild';

/** A bundle in two parts. Each has the lines of the whole, with those of the other left empty. */
export interface Parts {
  /** Evaluated once, for all processes. */
  readonly shared: string;
  /** Evaluated for each process, within the scope of `shared`. */
  readonly own: string;
}

const OUR_PACKAGES =
  /^@ml\/(cluster|config|dns-discovery|gossip|kv|metrics|runtime|transport|wire)\b/;
const OUR_CODECS = /^(@msgpack\/|@?protobufjs\b|long$)/;
/** The lint rules keep clocks, randomness and I/O in files with such a name. `node-socket` only wraps what it is given. */
const NODE_EDGE = /(^|\/)node-(?!socket\.)[^/]+$/;
const AMBIENT = /\b(set(Timeout|Interval|Immediate)|Date\.now|performance\.now|Math\.random)\(/;

/**
 * Separates the stateless code of our own packages from the rest of a bundle. V8 treats each evaluation of a class as
 * another type, so protocol code that every process evaluates again runs about three times slower.
 * @param isPure whether an input is the stub of a module of Node that all processes may share
 */
export function splitBundle(
  code: string,
  { inputs }: Metafile,
  isPure: (input: string) => boolean,
): Parts {
  const lines = code.split('\n');
  // esbuild puts a comment with its path above the code of each module. Its helpers come first, and both parts need them.
  let input: string | undefined;
  const owners = lines.map((line) => {
    if (line.startsWith('// ') && Object.hasOwn(inputs, line.slice(3))) input = line.slice(3);
    return input;
  });
  const present = new Set(owners.filter((owner) => owner !== undefined));
  const { ours, codecs } = libraryFiles(inputs);
  const shared = new Set(
    [...present].filter(
      (file) => isPure(file) || codecs.has(file) || (ours.has(file) && !NODE_EDGE.test(file)),
    ),
  );
  for (const [at, owner = ''] of owners.entries()) {
    if (ours.has(owner) && AMBIENT.test(lines[at] ?? '')) shared.delete(owner);
  }
  const needs = new Map([...shared].map((file) => [file, dependencies(file, inputs, present)]));
  for (let size = -1; size !== shared.size; ) {
    size = shared.size;
    for (const [file, needed] of needs)
      if (!needed.every((each) => shared.has(each))) shared.delete(file);
  }
  const part = (isShared: boolean): string =>
    lines
      .map((line, at) => {
        const owner = owners[at];
        return owner === undefined || shared.has(owner) === isShared ? line : '';
      })
      .join('\n');
  return { shared: part(true), own: part(false) };
}

/**
 * Whether a dependency runs faster with its class fields compiled to assignments. Each process has its own copy of a class,
 * and with more than four copies V8 takes a slow path for each field. Files with private fields are left alone, because
 * esbuild would turn those into WeakMaps.
 */
export function hasSlowFields(path: string, source: string): boolean {
  const [, ...nested] = path.replaceAll('\\', '/').split('/node_modules/');
  const file = nested.at(-1);
  if (file === undefined || OUR_PACKAGES.test(file) || OUR_CODECS.test(file)) return false;
  return /\bclass [^{\n]*\{\s+\w+;$/m.test(source) && !source.includes('.#');
}

/** The files of our packages, and those of their codecs that nothing else imports. */
function libraryFiles(inputs: Metafile['inputs']) {
  const imports = Object.entries(inputs).flatMap(([from, { imports: all }]) =>
    all.map(({ path, original = '' }) => ({ from, to: path, original })),
  );
  const filesOf = (packages: RegExp): Set<string> => {
    const files = new Set(
      imports.filter(({ original }) => packages.test(original)).map(({ to }) => to),
    );
    for (const file of files) {
      for (const { path, original } of inputs[file]?.imports ?? []) {
        if (original?.startsWith('.')) files.add(path);
      }
    }
    return files;
  };
  // The wrapper that observes joinCluster() is of one process, and its path has a namespace.
  const ours = new Set([...filesOf(OUR_PACKAGES)].filter((file) => !/^\w{2,}:/.test(file)));
  const codecs = filesOf(OUR_CODECS);
  const isUsedElsewhere = imports.some(
    ({ from, to }) => codecs.has(to) && !codecs.has(from) && !ours.has(from),
  );
  return { ours, codecs: isUsedElsewhere ? new Set<string>() : codecs };
}

/** The modules whose code a file can refer to. One that left no code only relays the exports of others. */
function dependencies(
  file: string,
  inputs: Metafile['inputs'],
  present: ReadonlySet<string>,
): readonly string[] {
  const reached = new Set([file]);
  for (const each of reached) {
    if (each !== file && (present.has(each) || NODE_EDGE.test(each))) continue;
    for (const { path } of inputs[each]?.imports ?? []) reached.add(path);
  }
  return [...reached].filter((each) => present.has(each));
}
