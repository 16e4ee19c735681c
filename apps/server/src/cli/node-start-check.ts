import { access, constants, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { decodeValuesFile } from '@ml/kv/wire';
import { errorMessage } from '@ml/runtime';
import { errorCode } from '@ml/runtime/internal';
import { type Address, parseAddress } from '@ml/transport';
import { nodeInterfaces } from '@ml/transport/internal/node';
import type { ServerConfig } from '../config/server-config.ts';
import type { Diagnosis } from '../doctor/diagnosis.ts';
import { baseServer } from '../http/base-server.ts';
import { listen } from '../http/listen.ts';
import { openTokenFiles } from '../http/token-file.ts';
import { instanceAddress } from '../member/instance-address.ts';

/**
 * Takes the steps of a start that come after listening for gossip, without changing a file or holding a port.
 * @throws the error with which the node would end
 */
export async function rehearseStart(config: ServerConfig, gossipAddress: Address): Promise<void> {
  const { httpListenAddress, httpListenPort, adminListenAddress } = config.server;
  await openTokenFiles(config.server);
  await tryListening(httpListenAddress, '-server.http-listen-address');
  const admin = parseAddress(adminListenAddress);
  if (admin !== undefined) await tryListening(admin.host, '-server.admin-listen-address');
  instanceAddress({
    config,
    interfaces: nodeInterfaces(),
    httpPort: httpListenPort,
    gossipAddress,
  });
  const path = config.values.filePath;
  if (path === '') return;
  const text = await readFile(path, 'utf8').catch((error: unknown) => {
    if (errorCode(error) !== 'ENOENT') throw error;
  });
  // As for the store, an empty file counts as missing, and one that cannot be replaced is written in place.
  if (text?.trim()) decodeValuesFile(text, path, config.memberlist.label);
  await checkWritable(dirname(path)).catch((_inPlace: unknown) => checkWritable(path));
}

/** Adds an error of the start to a diagnosis. It is the cause, unless the seeds have shown one. */
export function withStartError({ problem, checks }: Diagnosis, error: unknown): Diagnosis {
  const [first = '', ...remedies] = errorMessage(error).split('\n');
  const cause = `this node would not start: ${first.replace(/\.$/, '')}`;
  const fix = remedies.map((line) => `${line.trim()}.`).join(' ') || 'Correct that setting.';
  return {
    problem: problem ?? { type: 'no-start', cause, fix },
    checks: [{ what: 'start', result: 'wrong', detail: cause }, ...checks],
  };
}

/** On any port, because the node itself may be running. */
async function tryListening(host: string, flag: string): Promise<void> {
  const app = baseServer();
  await listen(app, { host, port: 0, flag }).finally(() => app.close());
}

/** What is missing is made in the nearest folder that exists. */
async function checkWritable(path: string): Promise<void> {
  try {
    await access(path, constants.W_OK);
  } catch (error) {
    if (errorCode(error) !== 'ENOENT' || dirname(path) === path) throw error;
    await checkWritable(dirname(path));
  }
}
