import { realm } from './node-realm.ts';

/** What the members need of the process that is running. */
interface Caller {
  readonly objectUrls: Map<string, unknown>;
  createObjectUrl(blob: unknown): string;
  uptimeMs(): number;
  unixMs(): number;
}

/**
 * Replaces the members of Node's classes that use real time, real random numbers or old memory, until the result is called. A subclass
 * would not do, because Node creates instances of these classes itself.
 */
export function replaceWebMembers(caller: () => Caller | undefined): () => void {
  const { Blob, Buffer, Event, FormData, URL } = realm;
  const { createObjectURL, revokeObjectURL } = URL;
  const { get: timeStamp } = Object(Reflect.getOwnPropertyDescriptor(Event.prototype, 'timeStamp'));
  const replacements: readonly (readonly [object, string, PropertyDescriptor])[] = [
    [Blob.prototype, 'stream', { value: streamOfBlob }],
    [Buffer, 'allocUnsafe', { value: zeroed(Buffer.allocUnsafe) }],
    [Buffer, 'allocUnsafeSlow', { value: zeroed(Buffer.allocUnsafeSlow) }],
    [FormData.prototype, 'append', { value: dated(FormData.prototype.append, caller) }],
    [FormData.prototype, 'set', { value: dated(FormData.prototype.set, caller) }],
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

function zeroed(allocate: (size: number) => Buffer): (size: number) => Buffer {
  return (size) => realm.Uint8Array.prototype.fill.call(allocate(size), 0) as Buffer; // it returns its receiver
}

/** A form turns a blob into a file, which has a date. */
function dated(add: (...args: never[]) => void, caller: () => Caller | undefined): unknown {
  return function (this: FormData, ...args: unknown[]): void {
    const [, blob] = args;
    const lastModified = caller()?.unixMs();
    if (lastModified !== undefined && blob instanceof realm.Blob && !(blob instanceof realm.File))
      args[1] = new realm.File([blob], 'blob', { type: blob.type, lastModified });
    Reflect.apply(add, this, args);
  };
}

/** The real one waits for real immediates, which virtual time would overtake. */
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
