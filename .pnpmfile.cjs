const { name } = require('./package.json');
const { devDependencies: tools } = require('./tools/package.json');
const { publishedManifest } = require('./tools/packaging/published-manifest.cjs');

/**
 * The root's package.json is written for `npm install <git URL>`. It lists no tools, because npm would install them
 * without our lockfile. In a checkout, the root gets the tools and links to the two programs instead of its dependencies.
 */
function readPackage(manifest) {
  if (manifest.name !== name) return manifest;
  const programs = { '@ml/server': 'workspace:*', '@ml/sim': 'workspace:*' };
  return {
    ...manifest,
    dependencies: {},
    devDependencies: { ...tools, ...programs },
  };
}

module.exports = { hooks: { readPackage, beforePacking: publishedManifest } };
