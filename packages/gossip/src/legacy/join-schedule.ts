import { JoinSchedule as CurrentSchedule, type JoinScheduleOptions } from '../join/schedule.ts';

/** The members that 0.7.0 has released. Later ones are only in `@ml/gossip/internal`. */
type Released = Pick<
  CurrentSchedule,
  | 'atStart'
  | 'attach'
  | 'failures'
  | 'hasLostSeed'
  | 'inBackground'
  | 'isComplete'
  | 'isProvenAlone'
  | 'joined'
  | 'onCompleteAnswer'
  | 'onLost'
  | 'onPeer'
  | 'onState'
  | 'pendingSeeds'
  | 'state'
  | 'waitingFor'
>;

const ReleasedSchedule: new (options: JoinScheduleOptions) => Released = CurrentSchedule;

/** @deprecated Internal to the `@ml` packages. */
export class JoinSchedule extends ReleasedSchedule {}
