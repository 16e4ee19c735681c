import type { Journal } from '../journal.ts';
import type { Caller } from '../modules/stacks.ts';
import type { NameService } from '../name-service.ts';
import type { Network } from '../network.ts';
import { share } from '../node-patches.ts';
import type { SimProcess } from '../process.ts';
import type { Disk } from './disk/node-disk.ts';

/** What the stand-ins for Node's modules act on: one process, its machine and the network. */
export interface Host {
  readonly owner: SimProcess;
  readonly network: Network;
  readonly names: NameService;
  readonly journal: Journal;
  /** The path of the program, and its arguments. */
  readonly argv: readonly string[];
  /** The disk of its machine, which is created on first use. */
  disk(): Disk;
  caller(): Caller;
  onHttpListening(): void;
}

/** A module, or a part of one. */
export type Exports = Record<string, unknown>;

/** A function of a program. */
export type Callback = (...args: unknown[]) => unknown;

/** The callback among the arguments of a Node function. */
export function callbackOf(args: readonly unknown[]): Callback | undefined {
  return args.findLast((arg): arg is Callback => typeof arg === 'function');
}

/** What a {@link subclass} does before and after the constructor of its base. */
interface Construction<Instance> {
  prepare?(args: readonly unknown[]): readonly unknown[];
  initialise?(instance: Instance): void;
}

/**
 * A subclass of one of Node's classes, so that a process can patch its prototype without affecting the others. Like Node's
 * own, it can be called without `new`, as `util.inherits` needs.
 */
export function subclass<Class extends abstract new (...args: never[]) => object>(
  Base: Class,
  methods: ThisType<InstanceType<Class>> & object = {},
  { prepare, initialise }: Construction<InstanceType<Class>> = {},
): Class {
  function Subclass(this: InstanceType<Class>, ...args: unknown[]): unknown {
    if (!Object.prototype.isPrototypeOf.call(Subclass.prototype, this)) {
      return Reflect.construct(Subclass, args);
    }
    Reflect.apply(Base, this, prepare?.(args) ?? args);
    return initialise?.(this);
  }
  Object.setPrototypeOf(Object.assign(Subclass.prototype, methods), share(Base).prototype);
  Object.defineProperty(Subclass, 'name', { value: Base.name });
  return Object.setPrototypeOf(Subclass, Base);
}
