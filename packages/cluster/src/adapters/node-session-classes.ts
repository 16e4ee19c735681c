import { EventEmitter } from 'node:events';
import type library from 'express-session';
import { ClusterOptionsError } from '../errors.ts';
import optional from './optional-express-session.cts';

type Classes = Pick<typeof library, 'Store' | 'Session'>;

const loaded: { readonly library?: Classes; readonly error?: unknown } = optional;

/** Only express-session calls the methods of its base class, so other session libraries do without it. */
class Store extends EventEmitter {
  readonly regenerate = missing;
  readonly load = missing;

  createSession(): never {
    return missing();
  }
}

/** The classes of express-session, or stand-ins if it is not installed. */
export const expressSession: Classes =
  loaded.library ?? ({ Store, Session: class {} } as unknown as Classes);

function missing(): never {
  throw new ClusterOptionsError(
    `sessionStore: this method needs express-session; install it beside @ml/cluster (${String(loaded.error).split('\n')[0]})`,
  );
}
