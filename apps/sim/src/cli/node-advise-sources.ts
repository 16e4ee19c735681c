import { decodeFile } from '@ml/config';
import { errorMessage } from '@ml/runtime';
import { errorCode } from '@ml/runtime/internal';
import { SimUsageError } from '../errors.ts';
import { seconds } from '../format.ts';
import { configuredCluster, deployedCluster } from '../studies/advise/deployed.ts';
import type { KnownCluster } from '../studies/advise/known-cluster.ts';
import { observedCluster } from '../studies/advise/observer.ts';
import { withLines } from '../studies/init/config-lines.ts';
import { assumedDeployment } from '../studies/init/deployment.ts';
import type { AskObserver } from '../studies/observer-api.ts';
import type { CommandContext } from './command.ts';
import type { Flags } from './flags.ts';
import { productInput, withUsageErrors } from './product-input.ts';

const MAX_BYTES = 4 * 2 ** 20;
const ANSWER_LIMIT_MS = 15_000;

/** Reads what `--observer` or the flags of a product name. @throws {SimUsageError} */
export async function knownCluster(
  flags: Flags,
  context: Pick<CommandContext, 'env' | 'stderr'>,
): Promise<KnownCluster | undefined> {
  const observer = flags.text('observer');
  const other = ['product-config', 'product'].find((name) => flags.text(name) !== undefined);
  if (other !== undefined && observer !== undefined)
    throw new SimUsageError(`give --${other} or --observer, not both`);
  return await withUsageErrors(async () => {
    const { named, rendered, configured, workloadFlags, warnings } = await productInput(
      flags,
      context,
    );
    const product = configured?.product ?? named;
    let known: KnownCluster;
    if (rendered !== undefined) {
      const deployed = deployedCluster(rendered);
      known = { ...deployed, flags: workloadFlags, notes: [...deployed.notes, ...rendered.notes] };
    } else if (product !== undefined) {
      known = withLines(configured ? [configured.config] : [], () =>
        configuredCluster(assumedDeployment(product, configured?.settings ?? {}, undefined, [])),
      );
    } else return observer === undefined ? undefined : await observedCluster(observerAt(observer));
    return { ...known, notes: [...known.notes, ...warnings] };
  });
}

/** Asks the ml-server that `--observer` names. */
export function observerAt(url: string): AskObserver {
  const base = (url.includes('://') ? url : `http://${url}`).replace(/(\/ui)?\/?$/, '');
  return (path) => read(base + path);
}

/** Errors do not repeat the place: it may hold a password. */
async function read(place: string): Promise<string> {
  if (place.includes('@')) {
    throw new SimUsageError('--observer takes no user or password: forward its port instead');
  }
  const limit = new AbortController();
  const late = new RangeError(`no complete answer within ${seconds(ANSWER_LIMIT_MS)}`);
  const timer = setTimeout(() => limit.abort(late), ANSWER_LIMIT_MS);
  try {
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of await bodyOf(place, limit.signal)) {
      size += chunk.length;
      if (size > MAX_BYTES) throw new RangeError('it is larger than 4 MiB');
      chunks.push(chunk);
    }
    return decodeFile(Buffer.concat(chunks));
  } catch (error) {
    const cause = error instanceof TypeError ? error.cause : error;
    // A code such as UND_ERR_SOCKET says less than its message, "other side closed".
    const code = errorCode(cause)?.startsWith('UND_') ? undefined : errorCode(cause);
    const reason = code ?? errorMessage(cause ?? error).replaceAll(place, 'it');
    throw new SimUsageError(`cannot read the URL of --observer: ${reason}`);
  } finally {
    clearTimeout(timer);
  }
}

async function bodyOf(
  url: string,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array> | readonly Uint8Array[]> {
  const answer = await fetch(url, { signal });
  if (answer.ok) return answer.body ?? [];
  await answer.body?.cancel();
  throw new RangeError(`status ${answer.status}`);
}
