import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { type Browser, type BrowserContextOptions, chromium } from 'playwright-core';
import type { Scenario } from './script.ts';
import { simulatedServer } from './serve.ts';
import { crawlersConsole } from './workers.ts';

/** One picture of the console. */
interface Picture {
  readonly name: string;
  readonly size: number;
  readonly scenario: Scenario;
  /** Below `/ui/`. */
  readonly path: string;
  readonly screen: keyof typeof SCREENS;
  /** The text of what is clicked before the picture is taken. */
  readonly click?: string;
}

const SCREENS = {
  light: { viewport: { width: 1440, height: 900 }, colorScheme: 'light' },
  dark: { viewport: { width: 1440, height: 900 }, colorScheme: 'dark' },
  phone: { viewport: { width: 390, height: 844 }, deviceScaleFactor: 2, colorScheme: 'light' },
} satisfies Readonly<Record<string, BrowserContextOptions>>;

/** A moment shortly after the first instance was declared dead. */
const DEAD_UNIX_MS = Date.UTC(2026, 11, 17, 6, 28, 10);
const KEY = encodeURIComponent('{service_name="login"}');
const GONE: Readonly<Record<number, string>> = {
  5: 'ingester-3',
  30: 'ingester-zone-b-3',
  300: 'ingester-zone-b-42',
};

const STATES: readonly Picture[] = [
  { name: 'state-healthy', size: 30, scenario: 'healthy', path: '', screen: 'light' },
  { name: 'state-failing', size: 30, scenario: 'lost', path: '', screen: 'light' },
  { name: 'state-alone', size: 30, scenario: 'alone', path: '', screen: 'light' },
  {
    name: 'state-leaving',
    size: 30,
    scenario: 'leaving',
    path: `ring?key=${KEY}`,
    screen: 'light',
  },
  { name: 'state-no-keys', size: 5, scenario: 'no-keys', path: 'ring', screen: 'light' },
  { name: 'forget', size: 30, scenario: 'trouble', path: '', screen: 'light', click: 'Forget…' },
  {
    name: 'failing-key',
    size: 300,
    scenario: 'trouble',
    path: 'ring',
    screen: 'light',
    click: 'one that cannot be written',
  },
];

/** Every view at three sizes, and at the middle one also dark and on a phone. */
function pictures(): readonly Picture[] {
  const views = [5, 30, 300].flatMap((size) => {
    const paths = {
      overview: '',
      ring: `ring?key=${KEY}`,
      members: 'members',
      instance: `members/${GONE[size]}`,
      journal: `journal?t=${DEAD_UNIX_MS}`,
      'what-if': 'what-if?do=remove',
      store: 'store?k=collectors/ring',
    };
    const screens = size === 30 ? (['light', 'dark', 'phone'] as const) : (['light'] as const);
    return Object.entries(paths).flatMap(([view, path]) =>
      screens.map((screen): Picture => {
        const name = `${view}-${screen === 'light' ? size : screen}`;
        return { name, size, scenario: 'trouble', path, screen };
      }),
    );
  });
  return [...views, ...STATES];
}

/** Takes a picture and returns what the page complained of. */
async function take(
  browser: Browser,
  url: string,
  picture: Omit<Picture, 'size' | 'scenario'>,
): Promise<readonly string[]> {
  const { name, path, screen, click } = picture;
  const context = await browser.newContext({ ...SCREENS[screen], reducedMotion: 'reduce' });
  const page = await context.newPage();
  const complaints: string[] = [];
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type()))
      complaints.push(`${name}: ${message.text()}`);
  });
  page.on('pageerror', (error) => complaints.push(`${name}: ${error.message}`));
  await page.goto(`${url}/ui/${path}`);
  await page.locator('main > :not(.waiting)').first().waitFor();
  await page.waitForLoadState('networkidle', { timeout: 2000 }).catch(() => undefined);
  if (click !== undefined) await page.getByText(click).first().click();
  await page.waitForTimeout(500);
  if (screen !== 'phone' && !path.startsWith('members') && click === undefined) {
    const height = await page.evaluate<number>('document.documentElement.scrollHeight');
    await page.setViewportSize({ width: SCREENS[screen].viewport.width, height });
    await page.waitForTimeout(200);
  }
  // WebP takes a fifth of the bytes of PNG. Playwright itself cannot write it.
  const devtools = await context.newCDPSession(page);
  const { data } = await devtools.send('Page.captureScreenshot', { format: 'webp', quality: 80 });
  await writeFile(`${values.folder}/${name}.webp`, data, 'base64');
  await context.close();
  return complaints;
}

const FOLDER = fileURLToPath(new URL('../../../docs/images/console/', import.meta.url));

/**
 * Takes pictures of the console from simulated clusters: `pnpm pictures [name…]`. Without names it renews those in
 * docs/images/console, or with `--folder` takes all.
 */
const { values, positionals } = parseArgs({
  options: { folder: { type: 'string', default: FOLDER } },
  allowPositionals: true,
});
await mkdir(values.folder, { recursive: true });
const shown = values.folder === FOLDER ? await readdir(FOLDER) : [];
const names = positionals.length > 0 ? positionals : shown.map((file) => file.replace('.webp', ''));
const args = ['--no-sandbox'];
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args });
const complaints: string[] = [];
for (const picture of pictures()) {
  if (names.length > 0 && !names.includes(picture.name)) continue;
  const app = await simulatedServer(picture);
  const url = await app.listen({ port: 0, host: '127.0.0.1' });
  complaints.push(...(await take(browser, url, picture)));
  await app.close();
}
if (names.length === 0 || names.includes('tasks')) {
  const { url, stop } = await crawlersConsole();
  // The click waits until the console has found the ring.
  complaints.push(
    ...(await take(browser, url, {
      name: 'tasks',
      path: '',
      screen: 'light',
      click: '7 tasks on 3',
    })),
  );
  await stop();
}
await browser.close();
for (const complaint of complaints) console.error(complaint);
process.exitCode = complaints.length > 0 ? 1 : 0;
