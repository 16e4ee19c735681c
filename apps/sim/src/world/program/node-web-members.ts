import { realm } from './node-realm.ts';

/** What the members need of the process that is running. */
interface Caller {
  readonly objectUrls: Map<string, unknown>;
  createObjectUrl(blob: unknown): string;
  uptimeMs(): number;
}

/**
 * Replaces the members of Node's web classes that use real time or real random numbers, until the result is called. A subclass
 * would not do, because Node creates instances of these classes itself.
 */
export function replaceWebMembers(caller: () => Caller | undefined): () => void {
  const { Blob, Event, URL } = realm;
  const { createObjectURL, revokeObjectURL } = URL;
  const { get: timeStamp } = Object(Reflect.getOwnPropertyDescriptor(Event.prototype, 'timeStamp'));
  const replacements: readonly (readonly [object, string, PropertyDescriptor])[] = [
    [Blob.prototype, 'stream', { value: streamOfBlob }],
    [
      URL,
      'createObjectURL',
      { value: (blob: never) => caller()?.createObjectUrl(blob) ?? createObjectURL(blob) },
    ],
    [
      URL,
      'revokeObjectURL',
      { value: (url: string) => void (caller()?.objectUrls.delete(url) ?? revokeObjectURL(url)) },
    ],
    [
      Event.prototype,
      'timeStamp',
      {
        get(this: Event) {
          return caller()?.uptimeMs() ?? timeStamp.call(this);
        },
      },
    ],
  ];
  const undos = replacements.map(([target, key, replacement]) => {
    const original = Object(Reflect.getOwnPropertyDescriptor(target, key));
    Object.defineProperty(target, key, replacement);
    return () => Object.defineProperty(target, key, original);
  });
  return () => {
    for (const undo of undos) undo();
  };
}

/** Since Node 24 the real one waits for real immediates, which virtual time would overtake. */
function streamOfBlob(this: Blob): ReadableStream<Uint8Array> {
  return new realm.ReadableStream({
    type: 'bytes',
    pull: async (controller) => {
      if (this.size > 0) controller.enqueue(new realm.Uint8Array(await this.arrayBuffer()));
      controller.close();
      controller.byobRequest?.respond(0);
    },
  });
}
