import type { HistoryMessage, KvStatus } from '@ml/kv/internal';
import { formatAddress } from '@ml/transport/internal';
import { byteSize } from '../../contract/format.ts';
import { clockTime, relative, rfc3339 } from '../../contract/time.ts';
import { type Html, html } from './html.ts';
import { stateCell } from './state.ts';
import { type Column, table } from './table.ts';

/** The newest messages that the page lists, for each direction. The JSON has all of them. */
const MAX_MESSAGES = 100;

/** The page `/memberlist`. A read-only page has no buttons. */
export function memberlistView(status: KvStatus, isReadOnly = false): Html {
  return html`<p class="soft">${status.members.length} live members. Health score ${status.healthScore} (0 is best). Current time: ${rfc3339(status.nowUnixMs)}</p>
${status.isolated && html`<p class="error" role="alert">This node sees no other member, although it has members to join. /ready says what it waits for.</p>`}
<h2>Members</h2>
${table(
  'Live and suspect members by name',
  [
    {
      name: 'Name',
      css: 'mono',
      cell: ({ name }) => [
        name,
        name === status.name && html` <span class="soft">(this node)</span>`,
      ],
    },
    { name: 'Address', css: 'mono', cell: ({ address }) => formatAddress(address) },
    { name: 'State', cell: ({ state }) => stateCell(state) },
  ],
  status.members,
)}
<h2>Keys</h2>
${status.store.length === 0 ? html`<p>The store is empty.</p>` : keyTable(status, isReadOnly)}
<h2>Messages</h2>
${messages(status, isReadOnly)}`;
}

/** Asks for the name of a key that is about to be deleted. */
export function deleteKeyView(key: string, whyInUse: string): Html {
  return html`<p class="error" role="alert">The key <code>${key}</code> ${whyInUse}: it is in use. All nodes lose its value, and it cannot be written again for a while.</p>
<form method="post" action="/memberlist"><input type="hidden" name="deleteKey" value="${key}">
<p><label>Type its name to delete it: <input name="confirm" autocomplete="off" required></label> <button>Delete</button></p></form>`;
}

function keyTable({ store, nowUnixMs }: KvStatus, isReadOnly: boolean): Html {
  const actions: Column<KvStatus['store'][number]> = {
    name: 'Actions',
    cell: ({ key, deleted }) =>
      !deleted &&
      html`<button name="deleteKey" value="${key}" aria-label="Delete ${key}">Delete</button>`,
  };
  const keys = table(
    'Keys of the replicated store',
    [
      { name: 'Key', css: 'mono', cell: ({ key }) => key },
      { name: 'Codec', cell: ({ codecId }) => codecId },
      { name: 'Version', css: 'number', cell: ({ version }) => version },
      { name: 'Size', css: 'number', cell: ({ sizeBytes }) => byteSize(sizeBytes) },
      { name: 'Deleted', cell: ({ deleted }) => (deleted ? 'yes' : 'no') },
      {
        name: 'Changed',
        cell: ({ changedUnixMs }) =>
          changedUnixMs !== undefined && relative(changedUnixMs, nowUnixMs),
      },
      { name: 'Value', cell: ({ key }) => valueLinks(key) },
      ...(isReadOnly ? [] : [actions]),
    ],
    store,
  );
  return html`<form method="post" action="/memberlist">${keys}</form>`;
}

function valueLinks(name: string): Html {
  const key = encodeURIComponent(name);
  return html`${formatLinks(`viewKey=${key}`)} <a href="?downloadKey=${key}">download</a>`;
}

function formatLinks(query: string): Html {
  return html`<a href="?${query}&amp;format=json">json</a> <a href="?${query}&amp;format=json-pretty">json-pretty</a> <a href="?${query}&amp;format=struct">struct</a>`;
}

function messages(status: KvStatus, isReadOnly: boolean): Html {
  if (status.messageHistoryBufferBytes <= 0) {
    return html`<p>Messages are not kept. Set <code>-memberlist.message-history-buffer-bytes</code> above 0 to see them here.</p>`;
  }
  return html`<form method="post"><p>The newest messages, at most ${byteSize(status.messageHistoryBufferBytes)} each way. ${!isReadOnly && html`<button name="deleteMessages" value="true">Delete all messages</button>`}</p></form>
${messageTable('Received messages', status.receivedMessages)}
${messageTable('Sent messages', status.sentMessages)}`;
}

function messageTable(title: string, all: readonly HistoryMessage[]): Html {
  const rows = all.slice(-MAX_MESSAGES).reverse();
  const caption = `${title}, newest first${all.length > rows.length ? `: the last ${rows.length} of ${all.length}` : ''}`;
  return table(
    caption,
    [
      { name: 'ID', css: 'number', cell: ({ id }) => id },
      { name: 'Time', cell: ({ unixMs }) => clockTime(unixMs) },
      { name: 'Key', css: 'mono', cell: ({ pair }) => pair.key },
      { name: 'Value', cell: ({ sizeBytes, pair }) => `${byteSize(sizeBytes)} ${pair.codec}` },
      {
        name: 'Version',
        css: 'number',
        cell: ({ version }) => (version === 0 ? 'no change' : version),
      },
      { name: 'Changes', css: 'mono', cell: ({ changes }) => changes.join(', ') },
      { name: 'Content', cell: ({ id }) => formatLinks(`viewMsg=${id}`) },
    ],
    rows,
  );
}
