import { expect, test } from 'vitest';
import { host, withPages } from '../support/pages.ts';
import { run } from '../support/run-verb.ts';

test.each(['application/x-www-form-urlencoded', 'text/plain', 'application/json', undefined])(
  'a body is read as JSON under the content type %s',
  async (type) => {
    await withPages(async (app, cluster) => {
      const headers = { host, ...(type && { 'content-type': type }) };
      const post = async (path: string, payload: string) =>
        (
          await cluster.during(
            app.inject({ method: 'POST', url: `/api/v1/${path}`, headers, payload }).then(),
          )
        ).json();
      await app.ready();
      expect((await post('owners', '{"keys":["a","b"]}')).owner).toHaveLength(2);
      expect((await post('forget', '{"ids":["nobody"]}')).title).toBe('Not in the ring');
      expect((await post('owners', 'keys=a')).detail).toContain('cannot be read as JSON');
    });
  },
);

test("kv list hides the store's own keys, and no value can take one of them", async () => {
  await withPages(async (app) => {
    await run(app, 'kv put flags/on true');
    await run(app, 'kv put --ttl=1h banner 1');
    await run(app, 'counter add orders 1');
    await run(app, 'counter delete orders');
    const { text } = await run(app, 'kv list');
    expect(text).toContain('flags/on');
    expect(text).not.toMatch(/^ml\//m);
    await expect(run(app, 'kv put ml/counters 1')).rejects.toThrow('The key is taken');
    expect((await run(app, 'kv export')).code).toBe(0);
  });
});
