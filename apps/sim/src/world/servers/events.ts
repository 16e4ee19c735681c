import type { KvEvent } from '@ml/kv';

/** Levels of log lines that become events. */
export type EventLogLevel = 'info' | 'warn' | 'error';

/**
 * What happened in a simulated cluster, at a virtual time. `node` is the node where it happened. `member` is the member
 * that the event is about, by its name in the cluster.
 */
export type SimEvent =
  /** The node began to suspect the member, or got one more confirmation of that. `by`: the member that accuses it. */
  | {
      readonly type: 'suspected' | 'confirmed';
      readonly atMs: number;
      readonly node: string;
      readonly member: string;
      readonly by: string;
    }
  /** The member has refuted a suspicion, or it has left. */
  | {
      readonly type: 'refuted' | 'left';
      readonly atMs: number;
      readonly node: string;
      readonly member: string;
    }
  /**
   * The node declares the member dead. `by`: the member that says so; undefined when the node's own suspicion ran out.
   * `suspectMs`: how long the node had suspected it.
   */
  | {
      readonly type: 'died';
      readonly atMs: number;
      readonly node: string;
      readonly member: string;
      readonly by: string | undefined;
      readonly suspectMs: number;
    }
  /** The node has joined `reached` addresses that its join entries lead to but that were no members. */
  | {
      readonly type: 'rejoined';
      readonly atMs: number;
      readonly node: string;
      readonly reached: number;
    }
  /** The process on the node changed its state. */
  | {
      readonly type: 'node';
      readonly atMs: number;
      readonly node: string;
      readonly what:
        | 'starting'
        | 'started'
        | 'ready'
        | 'failed'
        | 'leaving'
        | 'stopped'
        | 'killed'
        | 'paused'
        | 'resumed';
      readonly reason?: string;
    }
  /** A fault began or ended, or the scenario has something to say. */
  | { readonly type: 'note'; readonly atMs: number; readonly text: string }
  /** The node logged something at level info or above. */
  | {
      readonly type: 'log';
      readonly atMs: number;
      readonly node: string;
      readonly level: EventLogLevel;
      readonly message: string;
      readonly fields: object;
    };

/** Called synchronously with every event. It must not modify the cluster. */
export type SimObserver = (event: SimEvent) => void;

/** The types of events that {@link findingOf} relays. */
const FINDINGS: ReadonlySet<unknown> = new Set<SimEvent['type']>([
  'suspected',
  'confirmed',
  'refuted',
  'died',
  'left',
  'rejoined',
]);

/** Whether a log line with these fields repeats an event that observers get anyway. */
export function repeatsFinding(fields: object): boolean {
  return 'event' in fields && FINDINGS.has(fields.event);
}

/** What a node has found out about others; undefined for what the simulator does not count. */
export function findingOf(
  event: KvEvent,
  seen: { readonly atMs: number; readonly node: string },
): SimEvent | undefined {
  switch (event.type) {
    case 'suspected':
    case 'confirmed':
      return { type: event.type, ...seen, member: event.member.name, by: event.by };
    case 'refuted':
    case 'left':
      return { type: event.type, ...seen, member: event.member.name };
    case 'died': {
      const { member, by, suspectMs } = event;
      return { type: 'died', ...seen, member: member.name, by, suspectMs };
    }
    case 'rejoined':
      return { type: 'rejoined', ...seen, reached: event.reached };
    default:
      return undefined;
  }
}
