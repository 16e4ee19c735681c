import { expect, test } from 'vitest';
import { serviceView } from '../src/verdicts/service-view.ts';

test('a busy member is one finding with its lag, also when only its peers can say so', () => {
  const members = ['a', 'b', 'c'].map((id, at) => ({ id, address: `10.0.0.${at}:7946` }));
  const message = 'c is busy: its event loop lags by 3000 ms';
  const status = { ready: true, healthy: false, members: 3, reasons: [{ code: 'busy', message }] };
  const reports = ['a', 'b'].map((id) => ({
    id,
    status,
    members,
    brokenLinks: [],
    jobs: [],
    maps: [],
  }));
  const { findings } = serviceView({ reports, failures: [] }, 0, 'shop');
  expect(findings).toMatchObject([{ type: 'busy', tone: 'warn', cause: message }]);
});
