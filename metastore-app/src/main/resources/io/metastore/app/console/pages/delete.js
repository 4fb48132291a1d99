// Deletes of a key and of a prefix. Both say what they take, and offer the way back.

import { address, get, hasStatus, readKey, remove } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { html } from '../core/preact.js';
import { link } from '../core/route.js';
import { useApp } from '../core/session.js';
import { count } from '../core/units.js';
import { Dialog } from '../parts/dialog.js';
import { loaded } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Entry} from '../core/api.js' */
/** @import {Bytes} from '../core/bytes.js' */

const WAY_BACK = 'The history keeps the values until it is compacted.';

/** The answer to an earlier try may have been lost. @param {{key?: Bytes, prefix?: Bytes}} place */
const gone = (place) => html`<${Name} of=${place.key ?? place.prefix} /> is already deleted.${' '}
  <a href=${link('keys', { ...place, view: 'history' })}>See its history</a>`;

/** @param {Response} response @param {{key?: Bytes, prefix?: Bytes}} place */
async function outcome(response, place) {
  const deleted = Number(await response.text());
  const restore = Number(response.headers.get('metastore-revision')) - 1;
  if (deleted === 0) return gone(place);
  return html`Deleted ${count(deleted, 'key')}. <a href=${link('keys', { ...place, restore })}>Undo…</a>`;
}

/** @param {{entry: Entry, onClose: () => void}} props */
export function DeleteKeyDialog({ entry: { key, mod_revision: revision }, onClose }) {
  const { changed } = useApp();
  async function confirm() {
    try {
      changed(await outcome(await remove(address('kv/', key), { 'if-match': `"${revision}"` }), { key }));
    } catch (error) {
      if (!(hasStatus(error, 412) || hasStatus(error, 404)) || (await readKey(key))) throw error;
      changed(gone({ key }));
    }
  }
  return html`
    <${Dialog} title="Delete this key?" danger confirm="Delete 1 key" onConfirm=${confirm} onClose=${onClose}>
      <p>This deletes <${Name} of=${key} />. ${WAY_BACK}</p>
    <//>
  `;
}

/** @param {{prefix: Bytes, onClose: () => void}} props */
export function DeletePrefixDialog({ prefix, onClose }) {
  const { changed, pulse } = useApp();
  const load = useLoad((signal) => get(address('kv/', prefix, { count: true }), signal), [prefix], pulse);
  const confirm = async () =>
    changed(await outcome(await remove(address('kv/', prefix, { prefix: true })), { prefix }));
  return html`
    <${Dialog} title="Delete this prefix?" danger confirm=${load.data > 0 && `Delete ${count(load.data, 'key')}`}
      onConfirm=${confirm} onClose=${onClose}>
      ${loaded(load, (keys) => keys === 0 ? html`<p>${gone({ prefix })}</p>` : html`
        <p>This deletes <strong>${count(keys, 'key')}</strong> below <${Name} of=${prefix} />. ${WAY_BACK}</p>
      `)}
    <//>
  `;
}
