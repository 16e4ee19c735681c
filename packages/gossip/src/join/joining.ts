/**
 * An answer to a join is *complete* unless its sender still waits to join. Two new members can find each other first, and
 * each must then wait for its busy seeds. One complete answer has the cluster's state, whatever other seeds do. G-79
 */
export interface Joining {
  /** Whether this member's answers are. */
  readonly isComplete: boolean;
  onCompleteAnswer(): void;
  /** The full state of another member has been merged. */
  onState(): void;
}
