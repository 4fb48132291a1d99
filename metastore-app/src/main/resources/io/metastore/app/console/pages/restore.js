// Restore of a key or a prefix, after a preview. A key that changes after the preview is a conflict.

import { address, get, hasStatus, post, Refusal } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { html, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { mayChange, useApp } from '../core/session.js';
import { count, number } from '../core/units.js';
import { Dialog } from '../parts/dialog.js';
import { Facts, Table } from '../parts/layout.js';
import { Lines } from '../parts/lines.js';
import { loaded, Notice } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */
/** @import {Diff} from '../parts/lines.js' */
/** @typedef {'create' | 'update' | 'delete' | 'keep_new' | 'skip_leased'} Effect */
/** @typedef {{key: Bytes, effect: Effect}} Step */
/** @typedef {Record<Effect | 'base' | 'lose_lease' | 'transactions', number> & {keys: Step[], diff?: Diff}} Preview */

/** @type {Record<Effect, {title: string, tone: string}>} */
const EFFECTS = {
  create: { title: 'Comes back', tone: 'added' },
  update: { title: 'Gets its old value', tone: 'changed' },
  delete: { title: 'Is deleted', tone: 'removed' },
  keep_new: { title: 'Is new and stays', tone: '' },
  skip_leased: { title: 'Has a lease, skipped', tone: '' },
};
const ALL = /** @type {Effect[]} */ (Object.keys(EFFECTS));

/** @param {{preview: Preview}} props */
function Effects({ preview }) {
  const differing = ALL.reduce((sum, effect) => sum + preview[effect], 0);
  if (differing === 0) return html`<${Notice} tone="good" title="Nothing differs from that revision" />`;
  const row = (/** @type {Step} */ { key, effect }) => html`
    <tr>
      <td><span class="badge ${EFFECTS[effect].tone}">${EFFECTS[effect].title}</span></td>
      <td class="grow"><${Name} of=${key} /></td>
    </tr>
  `;
  const counts = ALL.filter((effect) => preview[effect] > 0).map((effect) => [
    EFFECTS[effect].title,
    count(preview[effect], 'key'),
  ]);
  return html`
    <${Facts} of=${counts} />
    ${preview.diff
      ? html`<${Lines} diff=${preview.diff} />`
      : html`<${Table} label="Keys that differ" columns=${['Effect', 'Key']}>${preview.keys.map(row)}<//>`}
    ${differing > preview.keys.length && html`<p class="muted">And ${number(differing - preview.keys.length)} more.</p>`}
    ${preview.lose_lease > 0 &&
    html`<${Notice} tone="warning" title="${count(preview.lose_lease, 'key')} will stay for good">
      A key that had a lease comes back without one.
    <//>`}
    ${preview.transactions > 1 &&
    html`<${Notice} tone="warning" title="This takes ${number(preview.transactions)} transactions">
      Clients see the steps between them. If the restore is interrupted, run it again.
    <//>`}
  `;
}

/** @param {{path: Bytes, isPrefix: boolean, revision: number, place: Place}} props */
export function RestoreDialog({ path, isPrefix, revision, place }) {
  const { session, changed } = useApp();
  const [options, setOptions] = useState({ keep_new: false, leased: false });
  const [attempts, setAttempts] = useState(0);
  const plan = { revision, prefix: isPrefix, ...options };
  /** @param {AbortSignal} signal @returns {Promise<Preview>} */
  async function read(signal) {
    const preview = await get(address('restore/', path, plan), signal);
    const versions = { from: preview.base, to: revision };
    return { ...preview, diff: !isPrefix && (await get(address('diff/', path, versions), signal)) };
  }
  const load = useLoad(read, [plan, attempts]);
  const preview = load.data;
  const writes = preview && mayChange(session, path, isPrefix) ? preview.create + preview.update + preview.delete : 0;
  // Replaced, so that going back does not open the dialog again.
  const leave = (/** @type {Place} */ more) => location.replace(link('keys', { ...place, restore: undefined, ...more }));
  async function restore() {
    try {
      const { restored } = await post(address('restore/', path), { ...plan, base: preview?.base, all: path === '' });
      changed(`Restored ${count(restored, 'key')} to revision ${revision}.`);
      leave({ at: undefined, time: undefined, from: undefined, to: undefined, upto: undefined });
      return false;
    } catch (error) {
      setAttempts(attempts + 1);
      if (!hasStatus(error, 0)) throw error;
      const undo = `Some keys may be restored; a restore to revision ${preview?.base} undoes that.`;
      throw new Refusal(0, `The member does not answer. ${undo}`);
    }
  }
  const option = (/** @type {keyof typeof options} */ name, /** @type {string} */ title) => html`
    <label class="check">
      <input type="checkbox" checked=${options[name]} onChange=${() => setOptions({ ...options, [name]: !options[name] })} />
      ${title}
    </label>
  `;
  return html`
    <${Dialog} wide title=${html`Restore ${path ? html`<${Name} of=${path} />` : 'all keys'} to revision ${revision}`}
      confirm=${writes > 0 && `Restore ${count(writes, 'key')}`} onConfirm=${restore} onClose=${() => leave({})}>
      <p class="muted">A restore writes new revisions, so another restore can undo it.</p>
      ${loaded(load, (data) => html`<${Effects} preview=${data} />`)}
      <div class="actions">
        ${isPrefix && option('keep_new', 'Keep keys that were created since')}
        ${option('leased', 'Include keys with a lease')}
      </div>
    <//>
  `;
}
