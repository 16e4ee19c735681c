import { readFileSync } from 'node:fs';

/** The flags of Node with which the image starts `ml-server`. @param repository the root of a checkout */
export function imageFlags(repository: string): readonly string[] {
  const dockerfile = readFileSync(`${repository}/deploy/Dockerfile`, 'utf8');
  return /\bNODE_OPTIONS=(\S+)/.exec(dockerfile)?.slice(1) ?? [];
}
