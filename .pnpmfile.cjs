const { name } = require('./package.json');
const { publishedManifest } = require('./tools/packaging/published-manifest.cjs');

/** The root's `dependencies` serve only `npm install <git URL>`. In a checkout, it links the two programs instead. */
function readPackage(manifest) {
  if (manifest.name !== name) return manifest;
  const programs = { '@ml/server': 'workspace:*', '@ml/sim': 'workspace:*' };
  return {
    ...manifest,
    dependencies: {},
    devDependencies: { ...manifest.devDependencies, ...programs },
  };
}

module.exports = { hooks: { readPackage, beforePacking: publishedManifest } };
