// One prefix: its keys, and the ways to its history, a new key and a delete.

import { address, get } from '../core/api.js';
import { folderOf, prefixEnd } from '../core/bytes.js';
import { useDrafts } from '../core/drafts.js';
import { useLoad } from '../core/load.js';
import { html, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { covers, mayChange, mayCreateIn, useApp } from '../core/session.js';
import { count, number } from '../core/units.js';
import { Table, Tabs } from '../parts/layout.js';
import { Empty, loaded } from '../parts/states.js';
import { Keys, Name } from '../parts/text.js';
import { PrefixHistory } from './changes.js';
import { DeletePrefixDialog } from './delete.js';
import { Editor, newDraft } from './editor.js';

/** @import {Entry} from '../core/api.js' */
/** @import {Bytes} from '../core/bytes.js' */
/** @import {View} from '../core/preact.js' */
/** @import {Place} from '../core/route.js' */
/** @import {Interval} from '../core/session.js' */

const PAGE = 50;

/** @param {{prefix: Bytes, at?: number, after?: Bytes}} props */
function KeyTable({ prefix, at, after }) {
  const { pulse } = useApp();
  /** @param {AbortSignal} signal @returns {Promise<[Entry[], number]>} */
  const read = (signal) =>
    Promise.all([
      get(address('kv/', prefix, { keys: true, limit: PAGE + 1, after, revision: at }), signal),
      get(address('kv/', prefix, { count: true, revision: at }), signal),
    ]);
  const row = (/** @type {Entry} */ entry) => html`
    <tr key=${entry.key}>
      <td class="grow">
        <a href=${link('keys', { key: entry.key, at })}><${Name} of=${entry.key.slice(prefix.length) || entry.key} /></a>
      </td>
      <td class="number">${number(entry.version)}</td>
      <td class="number">${entry.mod_revision}</td>
    </tr>
  `;
  return loaded(useLoad(read, [prefix, at, after], at ?? pulse), ([entries, total]) =>
    total === 0
      ? html`<${Empty} icon="folder" title="No keys here">
          If they were deleted, <a href=${link('keys', { prefix, view: 'history' })}>the history</a> can bring them back.
        <//>`
      : html`
          <${Table} label="Keys of the prefix" columns=${['Key', '#Version', '#Modified']}>
            ${entries.slice(0, PAGE).map(row)}
          <//>
          <div class="card-foot">
            <span class="muted">${count(total, 'key')}</span>
            <span class="actions">
              ${after && html`<a href=${link('keys', { prefix, at })}>First page</a>`}
              ${entries.length > PAGE &&
              html`<a href=${link('keys', { prefix, at, after: entries[PAGE - 1].key })}>Next page</a>`}
            </span>
          </div>
        `,
  );
}

/** @param {{readable: Interval[], at?: number}} props */
function Permitted({ readable, at }) {
  const item = (/** @type {Interval} */ keys) => {
    const prefix = keys.end === prefixEnd(keys.key) ? keys.key : folderOf(keys.key);
    const place = keys.end === `${keys.key}\0` ? { key: keys.key, at } : { prefix, at };
    return html`<li><a href=${link('keys', place)}><${Keys} of=${keys} /></a></li>`;
  };
  return html`
    <${Empty} icon="lock" title="You may not read all keys here">
      ${readable.length ? 'The tree and the search show those that you may read:' : 'Your user may read no keys.'}
      <ul class="plain">${readable.map(item)}</ul>
    <//>
  `;
}

/** @param {{path: Bytes, place: Place, at?: number, crumbs: View}} props */
export function PrefixPane({ path: prefix, place, at, crumbs }) {
  const { session } = useApp();
  const [creating, setCreating] = useState(useDrafts().find((draft) => draft.folder === prefix));
  const [deleting, setDeleting] = useState(false);
  const create = () => setCreating(newDraft(session.user, { folder: prefix }));
  const isHistory = place.view === 'history';
  const tabs = [
    { title: 'Keys', href: link('keys', { prefix, at }), current: !isHistory },
    { title: 'History', href: link('keys', { prefix, view: 'history' }), current: isHistory },
  ];
  const content = covers(session.readable, prefix, true)
    ? html`<${Tabs} tabs=${tabs} />
        ${isHistory
          ? html`<${PrefixHistory} prefix=${prefix} place=${place} />`
          : html`<${KeyTable} prefix=${prefix} at=${at} after=${place.after} />`}`
    : html`<${Permitted} readable=${session.readable} at=${at} />`;
  return html`
    <div class="card-head">
      ${crumbs}
      ${!at && !creating &&
      html`<div class="actions">
        ${mayCreateIn(session, prefix) && html`<button onClick=${create}>New key</button>`}
        ${prefix && mayChange(session, prefix, true) &&
        html`<button class="danger" onClick=${() => setDeleting(true)}>Delete…</button>`}
      </div>`}
    </div>
    ${creating && !at ? html`<${Editor} draft=${creating} onClose=${() => setCreating(undefined)} />` : content}
    ${deleting && html`<${DeletePrefixDialog} prefix=${prefix} onClose=${() => setDeleting(false)} />`}
  `;
}
