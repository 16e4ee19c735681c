// Writes both forms. It reads the old one in step 1, and the new one in step 2.
import * as after from '../../../examples/small-services/src/registry.ts';
import * as before from './registry.mjs';

export const issue = (...args) => Promise.all([before.issue(...args), after.issue(...args)]);
export const revoke = (token) => Promise.all([before.revoke(token), after.revoke(token)]);
export const { lookUp, userOf } = process.env.STEP === '1' ? before : after;
