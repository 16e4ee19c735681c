import type { ComponentType } from 'preact';
import type { Snapshot } from '../data/snapshot.ts';

/** A view shows a snapshot of one ring. */
export interface ViewProps {
  readonly snapshot: Snapshot;
}

/** One page of the console. */
export interface View {
  /** The first part of the path. */
  readonly path: string;
  readonly title: string;
  /** After `g`, this key leads here. */
  readonly key: string;
  readonly Page: ComponentType<ViewProps>;
}
