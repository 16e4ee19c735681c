/** What a member saw. `subject` is the text of a message, new metadata, or the name of the member that is gone. */
export interface HostEvent {
  readonly by: string;
  readonly type: 'message' | 'updated' | 'gone';
  readonly subject: string;
  readonly unixMs: number;
}

/** The commands of a process that hosts members: host-program.ts, or go/hashicorp. All use the LAN preset on loopback. */
export interface Commands {
  /** Starts a member, and returns its name with a random suffix. */
  add(args: {
    readonly name: string;
    readonly port: number;
    readonly join: readonly string[];
    readonly keys: readonly string[];
    readonly label: string;
  }): string;
  /** For each hosted member, the metadata of the live members that it knows. */
  views(args: object): Record<string, Record<string, string>>;
  /** The events since the last call. */
  events(args: object): readonly HostEvent[];
  /** Sets the keys of all hosted members. */
  keys(args: { readonly keys: readonly string[] }): unknown;
  meta(args: { readonly name: string; readonly text: string }): unknown;
  send(args: {
    readonly name: string;
    readonly to: string;
    readonly text: string;
    readonly reliable: boolean;
  }): unknown;
  /** Gossips a user message. If it begins with `relay `, each member passes it on the first time that it gets it. */
  broadcast(args: { readonly name: string; readonly text: string }): unknown;
  leave(args: { readonly name: string }): unknown;
  /** Closes the member's sockets without a leave. */
  kill(args: { readonly name: string }): unknown;
}
