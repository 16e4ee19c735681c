/** For `@ml/ring`, which must load no networking. `@ml/kv/internal` exports it too. */
export { portOf } from './member/port.ts';
