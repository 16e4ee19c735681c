import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';

/** Replaces the text of a field key by key. `fill()` sends no key events, and so reaches no shortcut. */
export async function type(field: Locator, text: string): Promise<void> {
  await field.press('ControlOrMeta+a');
  await field.press('Backspace');
  await field.page().keyboard.type(text);
}

/** Presses Tab until the focus is on an element, and then Enter. */
export async function choose(target: Locator): Promise<void> {
  await tabTo(target);
  await target.page().keyboard.press('Enter');
}

async function tabTo(target: Locator): Promise<void> {
  await target.waitFor();
  for (let presses = 0; presses < 100; presses++) {
    if (await target.evaluate((element) => element.matches(':focus'))) return;
    await target.page().keyboard.press('Tab');
  }
  expect.fail(`the focus never comes to ${target}`);
}

export function button(page: Page, name: string): Locator {
  return page.getByRole('button', { name, exact: true });
}
