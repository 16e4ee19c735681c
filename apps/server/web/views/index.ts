import { tasks } from '../data/tasks.ts';
import { ringDecides } from '../model/paths.ts';
import { InstancePage } from './instance.tsx';
import { JournalPage } from './journal.tsx';
import { MembersPage } from './members.tsx';
import { NoSuchView } from './no-such-view.tsx';
import { Overview } from './overview.tsx';
import { RingPage } from './ring.tsx';
import { StorePage } from './store.tsx';
import { TasksOrReplicas } from './tasks.tsx';
import { ValuesPage } from './values.tsx';
import type { View } from './view.ts';
import { WhatIfPage } from './what-if.tsx';

/** What the bar at the top leads to. */
export const VIEWS: readonly View[] = [
  { path: '', title: 'Overview', key: 'o', Page: TasksOrReplicas },
  {
    path: 'replicas',
    title: 'Replicas',
    key: 'p',
    Page: Overview,
    isOffered: () => tasks.view.value !== undefined,
  },
  { path: 'ring', title: 'Ring', key: 'r', Page: RingPage, isOffered: ringDecides },
  { path: 'members', title: 'Members', key: 'm', Page: MembersPage },
  { path: 'journal', title: 'Journal', key: 'j', Page: JournalPage },
  {
    path: 'what-if',
    title: 'What if',
    key: 'w',
    Page: WhatIfPage,
    isOffered: ({ ring }) => ring.strategy !== 'list',
  },
  {
    path: 'values',
    title: 'Values',
    key: 'v',
    Page: ValuesPage,
    isOffered: ({ product }) => product?.name === undefined,
  },
  { path: 'store', title: 'Store', key: 's', Page: StorePage },
];

/** The view that the path names. */
export function viewOf([first = '', id]: readonly string[]): Pick<View, 'title' | 'Page'> {
  if (first === 'members' && id !== undefined) return { title: id, Page: InstancePage };
  const found = VIEWS.find(({ path }) => path === first);
  return found ?? { title: 'No such view', Page: NoSuchView };
}
