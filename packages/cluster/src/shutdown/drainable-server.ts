// This type has its own file, because the declarations of the draining code need @types/node.

/** A server of `node:http` or `node:https`, or a Socket.IO server that is attached to one. */
export type DrainableServer =
  | { close(): unknown; closeIdleConnections(): void }
  | { close(): unknown; readonly httpServer: unknown };
