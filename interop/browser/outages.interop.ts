import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { OUTAGES, suffer } from '../../apps/server/test/support/outages.ts';
import { Browser } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';

const SCREEN = { width: 1280, height: 720 };

beforeAll(async () => void (await serverMain()), BUILD_LIMIT_MS);

test('the first screen of an outage has the verdict and one action, and the page gives the reason once', {
  timeout: 600_000,
}, async () => {
  await using browser = await Browser.start();
  for (const outage of OUTAGES) {
    await using cluster = await suffer(outage);
    const url = await cluster.app.listen({ host: '127.0.0.1', port: 0 });
    onTestFinished(() => cluster.app.close());
    const { page, complaints } = await browser.open();
    await page.setViewportSize(SCREEN);
    await page.goto(`${url}/ui/`);
    const action = page.getByRole('region', { name: 'What to do' });
    await action.waitFor();
    expect((await action.allInnerTexts()).join()).toMatch(outage.action);
    const { y, height } = await action.boundingBox();
    expect(y + height).toBeLessThan(SCREEN.height);
    expect(await page.locator('h1').textContent()).toMatch(
      outage.state === 'fail' ? /^All writes and all queries fail/ : /unknown|may fail/,
    );
    const [text] = await page.locator('main').allInnerTexts();
    expect(text.split(outage.reason)).toHaveLength(2);
    expect(await page.locator('main h2').last().textContent()).toBe('How this ring is judged');
    expect(complaints).toEqual([]);
    await page.close();
  }
});
