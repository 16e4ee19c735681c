import type { Fault } from './record.ts';

/** How long after a fault the requests that it can affect may still fail. */
export const RECOVERY_MS = 30_000;

/** What a fault acts on. Where it names replicas, those are in its {@link Fault}. */
export type Reach =
  | {
      readonly type: 'replicas';
      /** Whether they neither answer nor close their connections. */
      readonly isSilent: boolean;
      /** The dependencies in which they may have held something, such as a lock. */
      readonly busyWith: ReadonlySet<string>;
    }
  | { readonly type: 'links'; readonly isSilent: boolean; cuts(replica: string): boolean }
  | { readonly type: 'dependency'; readonly name: string; readonly isSilent: boolean }
  | { readonly type: 'dns' }
  /** No replica is left to serve. */
  | { readonly type: 'service' };

/** A fault that can make requests fail. Deploys and scaling are none. */
export interface Disruption {
  readonly fault: Fault;
  readonly reach: Reach;
}
