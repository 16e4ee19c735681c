import { readFileSync } from 'node:fs';
import { CODE_FOLDER, PACKAGE_ROOT } from '../package-root.ts';

/** What is known about the running build. */
export interface BuildInfo {
  readonly version: string;
  readonly revision: string;
  readonly branch: string;
  readonly nodeVersion: string;
}

/**
 * The version of the package, and the commit that it was built from. ML_BUILD_VERSION, ML_BUILD_REVISION and
 * ML_BUILD_BRANCH win over both. What none provides is `unknown`.
 */
export function buildInfo(env: NodeJS.ProcessEnv): BuildInfo {
  const built = textsIn(new URL('build.json', CODE_FOLDER));
  const {
    ML_BUILD_VERSION: version = textsIn(new URL('package.json', PACKAGE_ROOT)).get('version') ??
      'unknown',
    ML_BUILD_REVISION: revision = built.get('revision') ?? 'unknown',
    ML_BUILD_BRANCH: branch = built.get('branch') ?? 'unknown',
  } = env;
  return { version, revision, branch, nodeVersion: process.version };
}

/** The strings of a JSON file. None if there is no such file: build.json comes with a build. */
function textsIn(file: URL): ReadonlyMap<string, string> {
  try {
    const content: object = JSON.parse(readFileSync(file, 'utf8'));
    return new Map(Object.entries(content).filter(([, value]) => typeof value === 'string'));
  } catch {
    return new Map();
  }
}

/** What `-version` prints. */
export function versionText(info: BuildInfo): string {
  return [
    `ml-server, version ${info.version} (branch: ${info.branch}, revision: ${info.revision})`,
    `  runtime: node ${info.nodeVersion}`,
    `  platform: ${process.platform}/${process.arch}`,
    '',
  ].join('\n');
}
