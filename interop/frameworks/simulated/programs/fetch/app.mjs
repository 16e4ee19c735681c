import { app, origin } from '../upstream.mjs';

const headers = { 'content-type': 'application/json' };
async function* slowly() {
  yield '{"a":';
  await new Promise((resolve) => setTimeout(resolve, 20));
  yield '1}';
}
app.get('/', async (_req, res) => {
  const moved = await fetch(`${origin}/stock`);
  const reader = (await fetch(`${origin}/endless`)).body.pipeThrough(new TextDecoderStream()).getReader();
  res.json([
    [moved.redirected, new URL(moved.url).pathname, await moved.clone().text(), await moved.json()],
    (await fetch(`${origin}/stock`, { redirect: 'manual' })).status,
    await (await fetch(`${origin}/form`, { method: 'POST', body: new FormData() })).text(),
    await (await fetch(`${origin}/echo`, { method: 'POST', headers, body: slowly(), duplex: 'half' })).json(),
    await (await fetch(`${origin}/echo`, { method: 'POST', headers, body: new Blob(['[1]']) })).json(),
    await fetch(`${origin}/loop`).catch((error) => [error instanceof TypeError, error.cause.message]),
    await fetch(`${origin}/never`, { signal: AbortSignal.timeout(50) }).catch((error) => error.name),
    [(await reader.read()).value, await reader.cancel()],
  ]);
});
