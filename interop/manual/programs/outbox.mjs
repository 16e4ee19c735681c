import { setTimeout } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';
import pg from 'pg';

const pool = new pg.Pool();
const tenants = ['acme'];
const kv = await joinKv({ host: '127.0.0.1', port: 0, log: false });
const ring = await joinRing({ kv, name: 'relays' });

// One statement is one transaction. It delivers the next row only if it can advance the checkpoint.
const DELIVER = `
  WITH advanced AS (
    UPDATE checkpoints SET seq = seq + 1 WHERE tenant = $1 AND seq = $2 RETURNING seq
  ) INSERT INTO deliveries SELECT $1, seq, $3 FROM advanced`;
const NEXT = `
  SELECT c.seq, body FROM checkpoints c JOIN outbox o USING (tenant)
  WHERE tenant = $1 AND o.seq = c.seq + 1`;

async function relay(tenant, { signal }) {
  while (!signal.aborted) {
    const [row] = (await pool.query(NEXT, [tenant])).rows;
    if (row) await pool.query(DELIVER, [tenant, row.seq, row.body]);
    else await setTimeout(200, undefined, { signal });
  }
}
ring.runPerKey(tenants, relay, { handover: {} });

// A second task for the same key, as in a partition.
ring.runPerKey(tenants, relay);
while ((await pool.query(NEXT, tenants)).rowCount > 0) await setTimeout(50);
await kv.shutdown();
await pool.end();
