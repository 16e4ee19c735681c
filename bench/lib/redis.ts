import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { freePort } from '../../interop/harness/ports.ts';

const CLIENT_VERSION: string = createRequire(import.meta.url)('redis/package.json').version;

interface Redis {
  readonly address: string;
  readonly version: string;
  stop(): void;
}

/**
 * Starts `redis-server` on a free loopback port. It ends with this process.
 * @param folder where it appends each write, with an fsync. Default: no persistence
 */
export async function startRedis(folder?: string): Promise<Redis> {
  const port = await freePort();
  const args = ['--bind', '127.0.0.1', '--port', `${port}`, '--save', ''];
  if (folder !== undefined)
    args.push('--dir', folder, '--appendonly', 'yes', '--appendfsync', 'always');
  const redis = spawn('redis-server', args);
  const stop = (): void => void redis.kill();
  process.once('exit', stop);
  let version = 'Redis';
  for await (const line of createInterface({ input: redis.stdout })) {
    version = line.match(/Redis version=[\d.]+/)?.[0].replace('version=', '') ?? version;
    if (line.includes('Ready to accept'))
      return {
        address: `127.0.0.1:${port}`,
        version: `${version}, node-redis ${CLIENT_VERSION}`,
        stop,
      };
  }
  throw new TypeError('redis-server has ended at its start');
}
