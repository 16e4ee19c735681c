import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';

import { build, type Plugin } from 'rolldown';

import { copyLicenses } from './licenses.ts';
import type { Package } from './workspace.ts';

/** Jest runs modules in a realm of its own. Errors that Node creates (`ENOENT`, an abort) are not instances of its `Error`. */
const REALM_PRELUDE = `const ErrorOfAnyRealm = {
  [Symbol.hasInstance]: (value) =>
    value instanceof Error || / (Error|DOMException)]$/.test(Object.prototype.toString.call(value)),
};`;

const anyRealm: Plugin = {
  name: 'any-realm',
  intro: REALM_PRELUDE,
  transform: (code) => code.replaceAll(/\binstanceof Error\b/g, 'instanceof ErrorOfAnyRealm'),
};

/** Converts the `dist/` of a built package to `cjs/`. Dependencies that ship only as ES modules are inlined. */
export async function buildCommonJs({ folder, manifest }: Package): Promise<void> {
  if (manifest.exports === undefined) return;
  const [dist, cjs] = [join(folder, 'dist'), join(folder, 'cjs')];
  const entries = Object.values(manifest.exports).map((files) => join(folder, files.default));
  const inlined = Object.keys(manifest.dependencies ?? {}).filter(
    (name) => !name.startsWith('@ml/') && isEsmOnly(name, folder),
  );
  rmSync(cjs, { recursive: true, force: true });
  const { output } = await build({
    cwd: folder,
    input: Object.fromEntries(
      entries.map((file) => [relative(dist, file).replace(/\.js$/, ''), file]),
    ),
    platform: 'node',
    tsconfig: false,
    treeshake: false,
    external: (specifier, importer = '', isResolved) =>
      !isResolved &&
      importer.startsWith(dist) &&
      !specifier.startsWith('.') &&
      !inlined.includes(specifier),
    plugins: [anyRealm, importMeta(dist)],
    checks: { pluginTimings: false },
    output: { dir: cjs, format: 'cjs', strict: true, keepNames: true, dynamicImportInCjs: false },
  });
  for (const file of readdirSync(dist, { recursive: true, encoding: 'utf8' })) {
    if (file.endsWith('.d.ts')) cpSync(join(dist, file), join(cjs, file));
  }
  writeFileSync(join(cjs, 'package.json'), '{ "type": "commonjs" }\n');
  copyLicenses(output, cjs);
}

function isEsmOnly(name: string, dependent: string): boolean {
  const manifest = readFileSync(join(dependent, 'node_modules', name, 'package.json'), 'utf8');
  return JSON.parse(manifest).type === 'module' && !/"require"|\.cjs"/.test(manifest);
}

/** Keeps `import.meta` pointing at the module in `dist/`, from where it finds workers and data files. */
function importMeta(dist: string): Plugin {
  return {
    name: 'import-meta',
    transform(code, id) {
      const file = `require('node:path').join(__dirname, __DIST__, ${JSON.stringify(relative(dist, id))})`;
      return code
        .replaceAll('import.meta.url', `require('node:url').pathToFileURL(${file}).href`)
        .replaceAll('import.meta.dirname', `require('node:path').dirname(${file})`)
        .replaceAll('import.meta.filename', file);
    },
    renderChunk: (code, { fileName }) =>
      code.replaceAll('__DIST__', `'${'../'.repeat(fileName.split('/').length)}dist'`),
  };
}
