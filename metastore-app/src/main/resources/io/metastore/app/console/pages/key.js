// One key: its value, and the ways to its history, an edit and a delete.

import { address, get, orNull, readKey } from '../core/api.js';
import { useDrafts } from '../core/drafts.js';
import { kubernetesKind } from '../core/formats.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useEffect, useMemo, useRef, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { mayChange, useApp } from '../core/session.js';
import { duration, size } from '../core/units.js';
import { Facts, Tabs } from '../parts/layout.js';
import { Empty, loaded } from '../parts/states.js';
import { Value } from '../parts/value.js';
import { DeleteKeyDialog } from './delete.js';
import { Editor, newDraft } from './editor.js';
import { KeyHistory } from './versions.js';

/** @import {Entry} from '../core/api.js' */
/** @import {Bytes} from '../core/bytes.js' */
/** @import {View} from '../core/preact.js' */
/** @import {Place} from '../core/route.js' */

/** @param {{id: string}} props */
function TimeLeft({ id }) {
  const read = (/** @type {AbortSignal} */ signal) => get(address('leases/', id), signal).catch(orNull);
  const { data } = useLoad(read, [id], useTick(1000));
  const left = data ? `${duration(data.ttl)} left` : 'ended';
  return html`<a href=${link('leases', { id })}>${data === undefined ? id : left}</a>`;
}

/** @param {{entry: Entry}} props */
function Stored({ entry }) {
  const kind = useMemo(() => kubernetesKind(entry.value), [entry.value]);
  const facts = [
    kind && ['Kubernetes', kind],
    ['Size', size(entry.value.length)],
    ['Version', entry.version],
    ['Modified', `revision ${entry.mod_revision}`],
    ['Created', `revision ${entry.create_revision}`],
    ['Lease', entry.lease ? html`<${TimeLeft} id=${entry.lease} />` : 'none'],
  ];
  return html`
    <div class="stack padded"><${Facts} of=${facts.filter(Boolean)} /><${Value} value=${entry.value} /></div>
  `;
}

/** Reads a key, and again when it changes. @param {Bytes} key @param {number} [at] */
function useEntry(key, at) {
  const last = useRef(/** @type {Entry | null} */ (null));
  const { pulse } = useApp();
  async function read(/** @type {AbortSignal} */ signal) {
    last.current = await readKey(key, { revision: at, signal, known: last.current });
    return last.current;
  }
  return useLoad(read, [key, at], at ?? pulse);
}

/** @param {{path: Bytes, place: Place, at?: number, crumbs: View, onRead: (key: Bytes, exists: boolean) => void}} props */
export function KeyPane({ path: key, place, at, crumbs, onRead }) {
  const { session } = useApp();
  const load = useEntry(key, at);
  const [editing, setEditing] = useState(useDrafts().find((draft) => draft.entry?.key === key));
  const [deleting, setDeleting] = useState(/** @type {Entry | null} */ (null));
  const isHistory = place.view === 'history';
  const { q, values } = place;
  const history = link('keys', { key, q, values, view: 'history' });
  const tabs = [
    { title: 'Value', href: link('keys', { key, q, values, at }), current: !isHistory },
    { title: 'History', href: history, current: isHistory },
  ];
  const entry = load.data;
  useEffect(() => {
    if (entry !== undefined) onRead(key, entry !== null);
  }, [entry]);
  const show = (/** @type {Entry | null} */ found) =>
    found
      ? html`<${Stored} entry=${found} />`
      : html`<${Empty} icon="file" title="This key does not exist${at ? ` at revision ${at}` : ''}">
          If it was deleted, <a href=${history}>its history</a> can bring it back.
        <//>`;
  return html`
    <div class="card-head">
      ${crumbs}
      ${entry && !at && !editing && mayChange(session, key) &&
      html`<div class="actions">
        <button onClick=${() => setEditing(newDraft(session.user, { entry }))}>Edit</button>
        <button class="danger" onClick=${() => setDeleting(entry)}>Delete…</button>
      </div>`}
    </div>
    ${editing && !at
      ? html`<${Editor} draft=${editing} onClose=${() => setEditing(undefined)} />`
      : html`<${Tabs} tabs=${tabs} />
          ${isHistory ? html`<${KeyHistory} path=${key} place=${place} />` : loaded(load, show)}`}
    ${deleting && html`<${DeleteKeyDialog} entry=${deleting} onClose=${() => setDeleting(null)} />`}
  `;
}
