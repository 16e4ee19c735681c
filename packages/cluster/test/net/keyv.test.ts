import keyvTestSuite, { keyvIteratorTests } from '@keyv/test-suite';
import Keyv from 'keyv';
import * as vitest from 'vitest';
import { keyvStore } from '../../src/adapters/keyv.ts';
import { WebFleet } from '../support/web-fleet.ts';

const { afterAll, beforeAll, describe } = vitest;

describe("Keyv's own tests for stores, with three members", () => {
  let fleet: WebFleet | undefined;
  let next = 0;

  beforeAll(async () => {
    fleet = await WebFleet.start(3, ({ cluster }) => keyvStore(cluster));
  });
  afterAll(async () => {
    await fleet?.[Symbol.asyncDispose]();
  });

  /** A store at each of the members in turn. */
  const store = () => {
    next += 1;
    const member = fleet?.members[next % 3];
    return member && keyvStore(member.cluster);
  };
  keyvTestSuite(vitest, Keyv, store);
  keyvIteratorTests(vitest, Keyv, store);
});
