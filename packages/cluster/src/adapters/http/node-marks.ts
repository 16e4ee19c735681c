import { Buffer } from 'node:buffer';
import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { MlError } from '@ml/runtime';
import type { Cluster } from '../../api.ts';
import type { ClusterMember } from '../../members/members.ts';
import type { FeatureRequestOptions } from '../../messages/messages.ts';
import { type Fields, removeField, restoreClient } from './node-fields.ts';

/** Names the member that forwarded a request. */
const SENDER = 'x-ml-forwarded-by';
/** Proves it: a random token of that member, which only members can ask for. */
const PROOF = 'x-ml-forward-token';
const TOPIC = '@ml/http/token';
const TOKEN_LIMIT: FeatureRequestOptions = { defaultTimeoutMs: 1000 };

/** Requests whose mark was valid. One request can pass several routers of a process. */
const verified = new WeakSet<IncomingMessage>();

/** Tells requests that a member forwarded from those of a client that imitates the mark. */
export class Marks {
  readonly #cluster: Cluster;
  readonly #tokens = new Map<string, Promise<string>>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    const token = randomBytes(16).toString('hex');
    try {
      cluster.handle(TOPIC, () => token);
    } catch (error) {
      // All routers of a member use the token of the first.
      if (!MlError.is(error, 'ML_CLUSTER_HANDLER_EXISTS')) throw error;
    }
  }

  /** The fields that mark a request as forwarded by this member. */
  async own(): Promise<Fields> {
    const { self } = this.#cluster;
    return { [SENDER]: self.id, [PROOF]: await this.#tokenOf(self) };
  }

  /** Whether a member forwarded the request. If so, restores its client. Removes the token, so that no handler can echo it. */
  async verify(request: IncomingMessage, response?: ServerResponse): Promise<boolean> {
    if (verified.has(request)) return true;
    const { [SENDER]: id, [PROOF]: proof } = request.headers;
    if (id === undefined && proof === undefined) return false;
    removeField(request, PROOF);
    const sender = this.#cluster.members.find((member) => member.id === id);
    const token = sender && (await this.#tokenOf(sender));
    if (!token || !isSame(token, String(proof))) {
      removeField(request, SENDER);
      return false;
    }
    verified.add(request);
    const reset = restoreClient(request);
    response?.once('finish', reset);
    return true;
  }

  forget(id: string): void {
    this.#tokens.delete(id);
  }

  /** Empty if the member does not tell it. The request is then routed like a client's. */
  #tokenOf(member: ClusterMember): Promise<string> {
    const token =
      this.#tokens.get(member.id) ??
      this.#cluster.request(member, TOPIC, undefined, TOKEN_LIMIT).then(String, () => {
        this.forget(member.id);
        return '';
      });
    this.#tokens.set(member.id, token);
    return token;
  }
}

function isSame(token: string, proof: string): boolean {
  const [wanted, given] = [Buffer.from(token), Buffer.from(proof)];
  return wanted.length === given.length && timingSafeEqual(wanted, given);
}
