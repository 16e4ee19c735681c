import { readFileSync, statSync } from 'node:fs';
import { decodeFile } from '@ml/config';
import { syntaxFaults } from '@ml/config/internal';
import { errorMessage, MlError } from '@ml/runtime';
import { LineCounter, parseDocument } from 'yaml';
import { SimUsageError } from '../errors.ts';
import { LIMITS } from '../scenario/limits.ts';
import { given } from '../scenario/program/steps.ts';
import {
  planRequest,
  planTraffic,
  type TrafficOptions,
  type TrafficRequest,
} from '../world/program/traffic/options.ts';
import type { Flags, FlagTable } from './flags.ts';

/** The flags of `ml-sim run` that describe a program's traffic. */
export const trafficFlags: FlagTable = {
  request: {
    value: "'GET /path'",
    repeatable: true,
    help: 'Program: a request that must succeed through deploys and scaling. A body can follow the path.',
  },
  requests: {
    value: 'FILE',
    help: 'Program: a YAML or JSON list of such requests, or of objects with method, path, headers, body and status.',
  },
  'readiness-probe': {
    value: 'PATH',
    help: 'Program: the path of its readiness probe. Default: a usual one that it has, such as /ready; else an open port.',
  },
  port: {
    value: 'N',
    help: 'Program: the port for requests. Default: that of its first HTTP server.',
  },
  slow: { value: 'DURATION', help: 'Program: a response that takes longer is slow. Default 1s.' },
  'no-traffic': { help: 'Program: send no request.' },
};

/** Undefined for `--no-traffic`. @throws {SimUsageError} */
export function trafficArguments(flags: Flags): TrafficOptions | undefined {
  const requests = [...flags.texts('request'), ...flags.texts('requests').flatMap(readRequests)];
  const options = given({
    requests: requests.length > 0 ? requests : undefined,
    readinessProbe: flags.text('readiness-probe'),
    port: flags.number('port', { least: 1, most: 65_535 }),
    slow: flags.duration('slow', { least: 1, most: 600_000 }),
  });
  planTraffic(options);
  if (!flags.has('no-traffic')) return options;
  if (Object.keys(options).length === 0) return undefined;
  throw new SimUsageError('--no-traffic cannot be combined with flags that describe traffic');
}

function readRequests(file: string): readonly (string | TrafficRequest)[] {
  let where = `--requests: ${file}`;
  try {
    if (statSync(file).size > LIMITS.fileBytes) throw new SimUsageError('the limit is 1 MB');
    const text = decodeFile(readFileSync(file));
    const lineCounter = new LineCounter();
    const document = parseDocument(text, {
      merge: true,
      uniqueKeys: false,
      prettyErrors: false,
      lineCounter,
    });
    const [fault] = syntaxFaults(document, text);
    if (fault)
      throw new SimUsageError(`line ${lineCounter.linePos(fault.offset).line}: ${fault.message}`);
    const list: unknown = document.toJS();
    if (!Array.isArray(list) || list.length === 0) {
      throw new SimUsageError('write a list, with a line such as "- GET /orders" for each request');
    }
    for (const [index, request] of list.entries()) {
      where = `--requests: ${file}: request ${index + 1}`;
      planRequest(request);
    }
    return list;
  } catch (cause) {
    const text = MlError.is(cause) ? cause.message : `cannot read it: ${errorMessage(cause)}`;
    throw new SimUsageError(`${where}: ${text}`, { cause });
  }
}
