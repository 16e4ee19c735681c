import type { InstanceDesc } from '../model/instance.ts';
import { type KnownInstanceState, STATE_CODES, STATE_NAMES } from '../model/instance-state.ts';

const EXTEND_SHIFT = 16;

/**
 * What a lookup is for. An instance takes part or not, depending on its state. In some states it also extends the replica
 * set: the lookup then adds one more instance. As `ring.Operation` in dskit, with the same masks.
 */
export class Operation {
  /** Bit s: state s takes part; bit 16 + s: state s extends the replica set. */
  readonly mask: number;

  private constructor(mask: number) {
    this.mask = mask;
  }

  static of(
    healthyStates: readonly KnownInstanceState[],
    extendOn: readonly KnownInstanceState[] = [],
  ): Operation {
    let mask = 0;
    for (const state of healthyStates) mask |= 1 << STATE_CODES[state];
    for (const state of extendOn) mask |= 1 << (EXTEND_SHIFT + STATE_CODES[state]);
    return new Operation(mask);
  }

  /** The operation with this mask of dskit. */
  static ofMask(mask: number): Operation {
    return new Operation(mask | 0);
  }

  /** States in which an instance takes part. */
  get healthyStates(): readonly KnownInstanceState[] {
    return STATE_NAMES.filter((state) => this.accepts(STATE_CODES[state]));
  }

  /** States in which an instance extends the replica set. */
  get extendsOn(): readonly KnownInstanceState[] {
    return STATE_NAMES.filter((state) => this.extends(STATE_CODES[state]));
  }

  /** @param stateCode the state's number on the wire. */
  accepts(stateCode: number): boolean {
    return stateCode >= 0 && stateCode < EXTEND_SHIFT && ((this.mask >>> stateCode) & 1) === 1;
  }

  /** @param stateCode the state's number on the wire. */
  extends(stateCode: number): boolean {
    return (
      stateCode >= 0 &&
      stateCode < EXTEND_SHIFT &&
      ((this.mask >>> (EXTEND_SHIFT + stateCode)) & 1) === 1
    );
  }

  /** Whether the state of the instance allows it to take part. */
  acceptsInstance(instance: InstanceDesc): boolean {
    return this.accepts(instance.stateCode);
  }
}

/**
 * Writes go to active instances. An instance in any other state extends the replica set. An active instance whose
 * heartbeat is too old does not extend the set: it is left out, and not replaced.
 */
export const Write: Operation = Operation.of(['ACTIVE'], ['LEAVING', 'PENDING', 'JOINING', 'LEFT']);

/** Writes that do not extend the replica set. */
export const WriteNoExtend: Operation = Operation.of(['ACTIVE']);

/**
 * Reads go to active, pending and leaving instances. Instances in a state in which they cannot have all the data extend
 * the replica set.
 */
export const Read: Operation = Operation.of(
  ['ACTIVE', 'PENDING', 'LEAVING'],
  ['PENDING', 'JOINING', 'LEFT'],
);

/** For status and metrics: every state takes part, also numbers that this version has no name for. */
export const Reporting: Operation = Operation.ofMask(0xffff);
