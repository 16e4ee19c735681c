/** The life of an instance in this process, in order. It is not the `state` of its entry, which the other members see. */
const PHASES = ['running', 'leaving', 'left', 'stopped'] as const;

export type Phase = (typeof PHASES)[number];

/**
 * - `leave`: the program or the store asks the instance to leave.
 * - `withdraw`: the instance's `flush` has ended or timed out, or its start has failed.
 * - `stop`: the instance's store closes, or a shutdown ends.
 */
export type PhaseEvent = 'leave' | 'withdraw' | 'stop';

/** An event that a phase does not list changes nothing. docs/design/ring.md explains the phases. */
const TRANSITIONS: Readonly<Record<Phase, Partial<Record<PhaseEvent, Phase>>>> = {
  running: { leave: 'leaving', withdraw: 'left', stop: 'stopped' },
  leaving: { withdraw: 'left', stop: 'stopped' },
  left: { stop: 'stopped' },
  stopped: {},
};

/** The state machine of an instance. Each of its activities ends at the signal of one phase. */
export class Phases {
  #current: Phase = 'running';
  readonly #reached = {
    leaving: new AbortController(),
    left: new AbortController(),
    stopped: new AbortController(),
  };

  /** Whether the instance is in this phase or a later one. */
  hasReached(phase: Phase): boolean {
    return PHASES.indexOf(this.#current) >= PHASES.indexOf(phase);
  }

  /** Aborts when the instance enters or skips this phase. */
  signalOf(phase: Exclude<Phase, 'running'>): AbortSignal {
    return this.#reached[phase].signal;
  }

  /** Returns whether the event has changed the phase. */
  send(event: PhaseEvent): boolean {
    const next = TRANSITIONS[this.#current][event];
    if (next === undefined) return false;
    this.#current = next;
    for (const phase of PHASES) {
      if (phase !== 'running' && this.hasReached(phase)) this.#reached[phase].abort();
    }
    return true;
  }
}
