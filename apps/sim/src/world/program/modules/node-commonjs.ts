import { readFileSync } from 'node:fs';
import { builtinModules, isBuiltin, SourceMap } from 'node:module';
import { dirname, extname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Global } from '../node-context.ts';
import { realModule } from '../node-realm.ts';
import { type Compiled, compileText } from './node-compile.ts';
import type { Resolved, Sources } from './node-sources.ts';

/** What CommonJS needs from the rest of a loader. */
export interface CommonJsHost {
  readonly global: Global;
  readonly sources: Sources;
  cwd(): string;
  onEvaluate(): void;
  /** A module of Node, or a fake. */
  external(resolved: Resolved, importer: string): unknown;
  /** What `require()` of an ES module returns. */
  requireModule(file: Compiled): unknown;
  importFrom(importer: string): (specifier: unknown) => Promise<unknown>;
  /** @throws always */
  loadAddon(path: string): never;
}

/** The `module` of a CommonJS file. */
interface CommonJsModule {
  id: string;
  filename: string;
  path: string;
  paths: string[];
  exports: unknown;
  loaded: boolean;
  parent: CommonJsModule | undefined;
  children: CommonJsModule[];
  require(specifier: string): unknown;
  load(path: string): void;
  _compile(code: string, path: string): unknown;
}

type Extension = (module: CommonJsModule, path: string) => void;

/**
 * The CommonJS loader of one realm. Instrumentation such as OpenTelemetry's patches `Module.prototype.require`, `_load` or
 * `_resolveFilename`, so these call each other as they do in Node.
 */
export class CommonJs {
  /** `node:module`. */
  readonly Module: (new (
    id?: string,
    parent?: CommonJsModule,
  ) => CommonJsModule) & {
    _cache: Record<string, CommonJsModule>;
    _extensions: Record<string, Extension>;
    _load(specifier: string, parent?: CommonJsModule, isMain?: boolean): unknown;
    _resolveFilename(specifier: string, parent?: CommonJsModule, ...more: unknown[]): string;
  };
  readonly #host: CommonJsHost;
  #main: CommonJsModule | undefined;

  constructor(host: CommonJsHost) {
    this.#host = host;
    const Module = this.#moduleClass();
    this.Module = Object.assign(Module, {
      ...{ Module, builtinModules, isBuiltin, SourceMap },
      _cache: Object.create(null),
      _extensions: this.#extensions(),
      _load: (specifier: string, parent?: CommonJsModule, isMain = false) =>
        this.#load(specifier, parent, isMain),
      _resolveFilename: (specifier: string, parent?: CommonJsModule, ...more: unknown[]) =>
        this.#resolveFilename(specifier, parent, Object(more[1]).paths),
      _nodeModulePaths: realModule('module')['_nodeModulePaths'],
      createRequire: (file: string | URL) => {
        const text = String(file);
        const path = text.startsWith('file:') ? fileURLToPath(text) : text;
        return this.requireFrom(/[/\\]$/.test(path) ? join(path, 'index.js') : path);
      },
      globalPaths: [],
      findSourceMap() {},
      syncBuiltinESMExports() {},
      ...disabledFeatures(),
    });
  }

  /** The `require` of a file that is not CommonJS itself. */
  requireFrom(path: string): (specifier: string) => unknown {
    return this.#requireOf(Object.assign(new this.Module(path), { filename: path }));
  }

  #moduleClass() {
    const loader = this;
    const { global } = this.#host;
    return class Module implements CommonJsModule {
      id: string;
      filename = '';
      path: string;
      paths: string[] = [];
      exports: unknown = new global.Object();
      loaded = false;
      parent: CommonJsModule | undefined;
      children: CommonJsModule[] = [];

      constructor(id = '', parent?: CommonJsModule) {
        this.id = id;
        this.path = dirname(id);
        this.parent = parent;
        parent?.children?.push(this);
      }

      require(specifier: string): unknown {
        return loader.Module._load(specifier, this, false);
      }

      load(path: string): void {
        const { _extensions: extensions } = loader.Module;
        this.filename = path;
        this.paths = Reflect.get(loader.Module, '_nodeModulePaths')(dirname(path));
        (extensions[extname(path)] ?? extensions['.js'])?.(this, path);
        this.loaded = true;
      }

      _compile(code: string, path: string): unknown {
        const known = loader.#host.sources.files.get(path);
        const file = known?.source === code ? known : compileText(path, code);
        if (file.shape !== undefined) {
          this.exports = loader.#host.requireModule(file);
          return undefined;
        }
        const { exports } = this;
        const scope = [loader.#requireOf(this), this, path, dirname(path)];
        loader.#host.onEvaluate();
        const run = file.script.runInContext(global);
        return run.call(exports, exports, ...scope, loader.#host.importFrom(path));
      }
    };
  }

  #extensions(): Record<string, Extension> {
    const { sources, global, loadAddon } = this.#host;
    return {
      '.js': (module, path) => void module._compile(sources.compiled(path).source, path),
      '.json': (module, path) => {
        module.exports = global.JSON.parse(readFileSync(path, 'utf8').replace(/^\uFEFF/, ''));
      },
      '.node': (_module, path) => loadAddon(path),
    };
  }

  #requireOf(module: CommonJsModule): (specifier: string) => unknown {
    const { Module } = this;
    const find = (specifier: string, options?: unknown): string =>
      Module._resolveFilename(specifier, module, false, options);
    return Object.assign((specifier: string) => module.require(specifier), {
      resolve: Object.assign(find, { paths: () => module.paths }),
      cache: Module._cache,
      extensions: Module._extensions,
      main: this.#main,
    });
  }

  #resolveFilename(specifier: string, parent?: CommonJsModule, folders?: string[]): string {
    const cwd = this.#host.cwd();
    const importers = folders?.map((folder) => resolve(cwd, folder, 'index.js')) ?? [];
    const [importer = parent?.filename || resolve(cwd, 'index.js'), ...others] = importers;
    try {
      const { type, id } = this.#host.sources.resolve(specifier, importer, 'require');
      return type === 'builtin' ? specifier : id;
    } catch (error) {
      if (others.length === 0) throw error;
      return this.#resolveFilename(specifier, parent, folders?.slice(1));
    }
  }

  #load(specifier: string, parent: CommonJsModule | undefined, isMain: boolean): unknown {
    const { Module } = this;
    const filename = Module._resolveFilename(specifier, parent, isMain);
    const cached = Module._cache[filename];
    if (cached !== undefined) return cached.exports;
    const resolved = this.#host.sources.resolve(filename, filename, 'require');
    if (resolved.type !== 'file') return this.#host.external(resolved, parent?.filename ?? '');
    const module = new Module(filename, parent);
    if (isMain) this.#main = Object.assign(module, { id: '.' });
    Module._cache[filename] = module;
    try {
      module.load(filename);
    } catch (error) {
      Reflect.deleteProperty(Module._cache, filename);
      throw error;
    }
    return module.exports;
  }
}

/** Source maps and the compile cache are always off. Libraries test for these functions, so only those of the real Node exist. */
function disabledFeatures(): object {
  const real = realModule('module');
  const functions = {
    getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
    setSourceMapsSupport() {},
    enableCompileCache: () => ({ status: Object(real['constants']).compileCacheStatus.DISABLED }),
    getCompileCacheDir() {},
    flushCompileCache() {},
  };
  return Object.fromEntries(Object.entries(functions).filter(([name]) => name in real));
}
