// For `npm install <git URL>`, npm clones the repository, runs this script there, and installs only the root package.
import { execSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';

const PUBLISHED = '--filter="./packages/*" --filter="./apps/*"';

// pnpm has installed here: this is a development checkout, or the clone has been prepared already.
if (existsSync('node_modules/.pnpm')) process.exit(0);

if (process.env.npm_config_global === 'true') {
  console.error(
    'A global install from git would link to a temporary clone. Run "npm run pack" in a clone, ' +
      'then "npm install --global ./packs/ml-server-*.tgz".',
  );
  process.exit(1);
}

// npm passes on its --force, with which pnpm would download the native binaries of every platform.
delete process.env.npm_config_force;

const [pnpm] = JSON.parse(readFileSync('package.json', 'utf8')).packageManager.split('+');
rmSync('node_modules', { recursive: true, force: true });
for (const command of [
  `install --frozen-lockfile --prefer-offline --prod=false --filter=. ${PUBLISHED}`,
  `run build ${PUBLISHED}`,
  'exec tsx tools/packaging/bundle.ts',
]) {
  execSync(`npx --yes ${pnpm} ${command}`, { stdio: 'inherit' });
}
