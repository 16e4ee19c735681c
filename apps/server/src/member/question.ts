import { encodeStreamMessage, labelHeader, type PushPull, StreamDecoder } from '@ml/gossip/wire';
import { MlError, type Runtime } from '@ml/runtime';
import { type Address, DialError, type Stream, type Transport } from '@ml/transport';

/** Asks for the state of a member without bringing one: nothing changes there. */
export const QUESTION: PushPull = {
  type: 'pushPull',
  join: false,
  records: [],
  userState: new Uint8Array(0),
};

const DIAL_LIMIT_MS = 4000;
const ANSWER_LIMIT_MS = 4000;

/** The response of a member to a state request. */
export type Answer =
  | { readonly type: 'state'; readonly state: PushPull }
  | { readonly type: 'refusal'; readonly text: string }
  | { readonly type: 'noConnection'; readonly error: DialError }
  /** The connection worked. `bytes` is what arrived before it closed; `late` means a timeout. */
  | { readonly type: 'noState'; readonly bytes: Uint8Array; readonly late: boolean };

/** Asks the member at an address for its state, without joining it. */
export async function askForState(
  to: Address,
  options: {
    readonly transport: Pick<Transport, 'dial'>;
    readonly runtime: Pick<Runtime, 'timers'>;
    readonly label: string;
  },
): Promise<Answer> {
  let stream: Stream;
  try {
    stream = await options.transport.dial(to, { timeoutMs: DIAL_LIMIT_MS });
  } catch (error) {
    if (error instanceof DialError) return { type: 'noConnection', error };
    throw error;
  }
  let late = false;
  const close = async (): Promise<void> => {
    try {
      await stream[Symbol.asyncDispose]();
    } catch (error) {
      if (!MlError.is(error)) throw error;
    }
  };
  using _limit = options.runtime.timers.after(ANSWER_LIMIT_MS, () => {
    late = true;
    void close();
  });
  const first: { bytes: Uint8Array } = { bytes: new Uint8Array(0) };
  try {
    const answer = await exchange(stream, options.label, first);
    if (answer !== undefined) return answer;
  } catch (error) {
    // The other side has hung up, or the time is over.
    if (!MlError.is(error)) throw error;
  } finally {
    await close();
  }
  return { type: 'noState', bytes: first.bytes, late };
}

async function exchange(
  stream: Stream,
  label: string,
  first: { bytes: Uint8Array },
): Promise<Answer | undefined> {
  const decoder = new StreamDecoder({ expectLabel: false, label, skipLabelCheck: false });
  const header = labelHeader(label);
  if (header.length > 0) await stream.write(header);
  await stream.write(encodeStreamMessage(QUESTION, { compress: false }));
  for await (const chunk of stream.source) {
    if (first.bytes.length === 0) first.bytes = chunk.slice(0, 512);
    const progress = decoder.push(chunk);
    if (progress.type === 'more') continue;
    if (progress.type === 'failed') return undefined;
    const { message } = progress;
    if (message.type === 'pushPull') return { type: 'state', state: message };
    return message.type === 'error' ? { type: 'refusal', text: message.text } : undefined;
  }
  return undefined;
}
