import { defaultsOf } from '@ml/config/internal';
import type { Product } from '../products/product.ts';
import { type RingFlags, ringSection } from './flags/ring.ts';

/** What the operator has told us about the rings, beyond the values of our options. */
export interface RingKnowledge {
  /** The `-ring.*` options that were set. Only the configuration's sources tell them from defaults. */
  readonly explicit: ReadonlySet<string>;
  readonly product?: Product | undefined;
  /** This is `ml-server console`: it follows every ring, judges it as `joinRing()` does, and may write values. */
  readonly showsWorkers?: boolean;
  /** `-secret.file` is given, even if empty, as from an unset variable. */
  readonly asksForSecret?: boolean;
  /** Setting a `-ring.*` option would turn this observer into a member, so no verdict suggests one. */
  readonly observesByDefault?: boolean;
  /** No option names a ring, so the main ring is the one that takes the product's data. */
  readonly followsData?: boolean;
  /** The product runs on Kubernetes, where the pods of a StatefulSet are numbered from 0. */
  readonly isOnKubernetes?: boolean;
  /** Only ready pods get requests. */
  readonly isBehindService?: boolean;
  /** This is the observer of a product or of workers, and rejoining is not turned off. */
  readonly searchesProduct?: boolean;
  /** No configuration has a join address, so the seeds are the hosts of the URLs in `-product.config`. */
  readonly hasDerivedSeeds?: boolean;
  /** The host of each URL in `-product.config`, with the HTTP port in the configuration that it served. */
  readonly configHosts?: readonly { readonly host: string; readonly port: number | undefined }[];
  /** The URLs of `-product.config` whose configuration this node lacks, without their secrets. */
  readonly unread?: readonly string[];
  /** `-product.http-port`, if it is set. */
  readonly httpPort?: number | undefined;
  /** `-product.probe-ready` is off. */
  readonly skipsProbes?: boolean;
  /** `-product.ring-labels` is on. */
  readonly usesProductLabels?: boolean;
  /** The ports that no option sets. The observer of a product takes others if they are in use, as on the product's machine. */
  readonly movablePorts?: Readonly<Record<'http' | 'gossip', boolean>>;
}

/** For a configuration made in code: an option counts as set if it differs from its default. */
export function knowledgeOf(flags: RingFlags): RingKnowledge {
  const defaults = defaultsOf(ringSection);
  const names = Object.keys(ringSection) as readonly (keyof RingFlags)[];
  const changed = names.filter((name) => String(flags[name]) !== String(defaults[name]));
  return { explicit: new Set(changed.flatMap((name) => ringSection[name]?.flag ?? [])) };
}
