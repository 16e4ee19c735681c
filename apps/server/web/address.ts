import { computed, type ReadonlySignal, signal } from '@preact/signals';
import { ROOT as NODE } from './root.ts';

const ROOT = `${NODE}ui/`;

/** What the address bar says: everything that can be chosen is there, so that a link shows others the same. */
export interface Address {
  /** The parts of the path below `/ui/`: `['members', 'ingester-3']`. */
  readonly path: readonly string[];
  readonly choices: URLSearchParams;
}

const current = signal(readAddress(location.href));
let currentHref = location.href;
let mayLeave = (_next: Address): boolean => true;

export const address: ReadonlySignal<Address> = current;

/** The ring that is shown; `undefined` stands for the one of the node. */
export const chosenRing: ReadonlySignal<string | undefined> = computed(
  () => current.value.choices.get('ring') ?? undefined,
);

/** The values that a link sets. Those that are undefined are left out. */
export type Choices = Readonly<Record<string, string | number | undefined>>;

/** The address of a view. The chosen ring stays. */
export function linkTo(path: string, choices: Choices = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries({ ring: chosenRing.value, ...choices })) {
    if (value !== undefined) query.set(name, String(value));
  }
  const text = query.toString();
  return `${ROOT}${path}${text === '' ? '' : `?${text}`}`;
}

/** The address of the view of an instance. */
export function instanceLink(id: string): string {
  return linkTo(`members/${encodeURIComponent(id)}`);
}

/** Goes to a view. With `replace` the back button does not come back to the present one. */
export function goTo(href: string, { replace = false }: { readonly replace?: boolean } = {}): void {
  if (!mayLeave(readAddress(href))) return;
  const before = current.value.path.join('/');
  history[replace ? 'replaceState' : 'pushState'](undefined, '', href);
  arrive();
  if (current.value.path.join('/') !== before) scrollTo(0, 0);
}

/** Sets what decides whether the page may go to another address. */
export function askBeforeLeaving(ask: (next: Address) => boolean): void {
  mayLeave = ask;
}

/** Follows links within the console without loading the page anew. */
export function followAddress(): void {
  addEventListener('popstate', () => {
    if (mayLeave(readAddress(location.href))) arrive();
    else history.pushState(undefined, '', currentHref);
  });
  addEventListener('click', (event) => {
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey;
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const href = link?.getAttribute('href');
    if (!isPlain || event.defaultPrevented || !href?.startsWith(ROOT) || link?.target) return;
    event.preventDefault();
    goTo(href);
  });
}

function arrive(): void {
  currentHref = location.href;
  current.value = readAddress(currentHref);
}

function readAddress(href: string): Address {
  const { pathname, search } = new URL(href, location.href);
  const path = pathname
    .slice(ROOT.length)
    .split('/')
    .filter((part) => part !== '')
    .map(decoded);
  return { path, choices: new URLSearchParams(search) };
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
