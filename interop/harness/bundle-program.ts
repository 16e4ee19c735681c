import { type BuildOptions, build } from 'esbuild';

/**
 * Compiles a program into one file that plain `node` runs, and returns `outfile`.
 * @param options default: it imports the built packages. With `conditions: ['@ml/source']`, it contains their source.
 */
export async function bundleProgram(
  program: string,
  outfile: string,
  options: BuildOptions = { packages: 'external' },
): Promise<string> {
  const forNode = { bundle: true, platform: 'node', target: 'node26', format: 'esm' } as const;
  await build({ entryPoints: [program], outfile, ...forNode, ...options });
  return outfile;
}
