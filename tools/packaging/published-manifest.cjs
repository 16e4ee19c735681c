// Loaded by pnpm through .pnpmfile.cjs, which cannot load TypeScript.
const { join, relative } = require('node:path');
const { repository } = require('../../package.json');

/** Derives the package.json of a tarball from the one in the workspace. */
function publishedManifest({ scripts, devDependencies, ...manifest }, folder) {
  const published = {
    ...manifest,
    ...(manifest.exports && entryPoints(manifest)),
    // npm shows provenance only for a package that says where its source is.
    repository: repository && {
      ...repository,
      directory: relative(join(__dirname, '../..'), folder),
    },
    publishConfig: { ...manifest.publishConfig, provenance: true },
  };
  return process.env.ML_LINK_TARBALLS ? onTarballs(published) : published;
}

function entryPoints({ exports, files }) {
  const subpaths = Object.entries(exports);
  const main = exports['.'];
  const typesBySubpath = subpaths
    .filter(([subpath]) => subpath !== '.')
    .map(([subpath, { types }]) => [subpath.slice(2), [commonJs(types)]]);
  return {
    files: [...files, 'cjs'],
    exports: {
      ...Object.fromEntries(subpaths.map(([subpath, targets]) => [subpath, conditions(targets)])),
      ...(files.includes('proto') && { './proto/*': './proto/*' }),
    },
    // For TypeScript's `node10` resolution, which ignores `exports`.
    ...(main && { main: commonJs(main.default), types: commonJs(main.types) }),
    typesVersions: { '*': Object.fromEntries(typesBySubpath) },
  };
}

/**
 * Whatever can `require()` an ES module gets it, so that a program has one copy of each package: Node and Deno
 * (`module-sync`), bundlers (`module`) and Bun. CommonJS is for the rest, such as Jest.
 */
function conditions({ types, default: esm, ...custom }) {
  return {
    ...custom,
    require: {
      types: commonJs(types),
      'module-sync': esm,
      module: esm,
      bun: esm,
      default: commonJs(esm),
    },
    default: { types, default: esm },
  };
}

/** Points `@ml/*` dependencies at the tarballs in `packs/`, so that nothing looks for them in a registry. */
function onTarballs(manifest) {
  const dependencies = { ...manifest.dependencies };
  const peerDependencies = { ...manifest.peerDependencies };
  const peerDependenciesMeta = { ...manifest.peerDependenciesMeta };
  for (const name of Object.keys(dependencies).filter(isOurs)) {
    const tarball = `${name.replace('@ml/', 'ml-')}-${manifest.version}.tgz`;
    dependencies[name] = `file:${join(__dirname, '../../packs', tarball)}`;
    // Yarn 4 installs a copy for each dependent, unless that may take its parent's.
    peerDependenciesMeta[name] = { optional: true };
  }
  // npm looks up even optional peers. pnpm and Yarn still link them, through `peerDependenciesMeta`.
  for (const name of Object.keys(peerDependencies).filter(isOurs)) delete peerDependencies[name];
  return { ...manifest, dependencies, peerDependencies, peerDependenciesMeta };
}

function isOurs(name) {
  return name.startsWith('@ml/');
}

function commonJs(path) {
  return path.replace('./dist/', './cjs/');
}

module.exports = { publishedManifest };
