// Editor of a value. Saving shows the difference first, and is a compare-and-set.

import { address, compareAndSet, hasStatus, post } from '../core/api.js';
import { fromText } from '../core/bytes.js';
import { keepDraft } from '../core/drafts.js';
import { notate, PARSERS } from '../core/formats.js';
import { useAction } from '../core/load.js';
import { html, useLayoutEffect, useMemo, useRef, useState } from '../core/preact.js';
import { go } from '../core/route.js';
import { useApp } from '../core/session.js';
import { Dialog } from '../parts/dialog.js';
import { ValueField, valueOf } from '../parts/field.js';
import { submitted } from '../parts/layout.js';
import { Lines } from '../parts/lines.js';
import { Failure, Notice } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Entry} from '../core/api.js' */
/** @import {Bytes} from '../core/bytes.js' */
/** @import {Draft} from '../core/drafts.js' */
/** @import {View} from '../core/preact.js' */
/** @import {Diff} from '../parts/lines.js' */
/** @typedef {{key: Bytes, value: Bytes, diff: Diff}} Review */

/** @param {Bytes} key @param {Bytes} value @returns {Promise<Review>} */
const compare = async (key, value) => ({ key, value, diff: await post(address('diff/', key), { value }) });

/** @param {{base: number, found: number}} props mod revisions; 0 if the key does not exist */
function Conflict({ base, found }) {
  const event = base === 0 ? 'This key exists already' : 'Somebody has changed this key meanwhile';
  return html`
    <${Notice} tone="critical" title=${found === 0 ? 'Somebody has deleted this key meanwhile' : event}>
      Nothing was saved. ${found > 0 && `Below, your value is compared with the one of revision ${found}.`}
    <//>
  `;
}

/** Begins an edit. @param {string} user @param {{entry: Entry} | {folder: Bytes}} subject @returns {Draft} */
export const newDraft = (user, subject) => ({
  ...subject,
  user,
  name: '',
  ...notate('entry' in subject ? subject.entry.value : ''),
});

/** @param {{draft: Draft, onClose: () => void}} props */
export function Editor({ draft, onClose }) {
  const { entry, folder = '' } = draft;
  const { session, changed } = useApp();
  const stored = useMemo(() => notate(entry?.value ?? ''), [entry]);
  const [review, setReview] = useState(/** @type {Review | null} */ (null));
  const action = useAction();
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  const base = entry?.mod_revision ?? 0;
  useLayoutEffect(() => /** @type {HTMLElement | null} */ (form.current?.querySelector('input, textarea') ?? null)?.focus(), []);
  function typed(/** @type {Partial<Draft>} */ change) {
    Object.assign(draft, change, { user: session.user });
    keepDraft(draft, draft.name !== '' || draft.text !== stored.text || draft.notation !== stored.notation);
  }
  function close() {
    keepDraft(draft, false);
    onClose();
  }

  const typedKey = () => entry?.key ?? folder + fromText(draft.name);
  /** @param {Bytes} key @param {Bytes} value @param {View} message */
  function saved(key, value, message) {
    changed(message);
    // What was typed while a request was under way is not saved.
    if (typedKey() !== key || PARSERS[draft.notation](draft.text) !== value) return;
    close();
    if (!entry) go('keys', { key });
  }
  /** Shows the difference, unless a save whose answer was lost has left none. @param {Bytes} key @param {Bytes} value */
  async function check(key, value) {
    const next = await compare(key, value);
    const { mod_revision: found, complete, hunks } = next.diff;
    const isSaved = found > base && complete && hunks.length === 0;
    setReview(isSaved ? null : next);
    if (isSaved) saved(key, value, html`This value of <${Name} of=${key} /> is already saved.`);
  }
  const submit = submitted(() => action.run(async () => check(typedKey(), valueOf(draft))));
  async function save(/** @type {Review} */ { key, value, diff }) {
    try {
      await compareAndSet(key, value, diff.mod_revision);
    } catch (error) {
      if (!hasStatus(error, 412)) throw error;
      await check(key, value);
      return false;
    }
    saved(key, value, html`Saved <${Name} of=${key} />.`);
    return true;
  }
  const isNew = review?.diff.mod_revision === 0;
  const conflict = review && review.diff.mod_revision !== base;
  // A new dialog for a new conflict, so that a second click cannot confirm it unseen.
  return html`
    <form ref=${form} class="stack padded" onSubmit=${submit}>
      ${!entry &&
      html`<label>Key<span class="joined">${folder && html`<${Name} of=${folder} />`}
        <input name="name" required autocomplete="off" spellcheck=${false} defaultValue=${draft.name}
          onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => typed({ name: target.value })} /></span></label>`}
      <${ValueField} typed=${draft} onChange=${typed} />
      <${Failure} error=${action.error} />
      <div class="actions">
        <button class="primary" aria-disabled=${action.busy}>Review and save…</button>
        <button type="button" onClick=${close}>Discard</button>
      </div>
    </form>
    ${review &&
    html`<${Dialog} key=${review.diff.mod_revision} wide title=${html`Save <${Name} of=${review.key} />`}
      danger=${conflict} confirm=${conflict ? 'Save over it' : 'Save'}
      onConfirm=${() => save(review)} onClose=${() => setReview(null)}>
      ${conflict && html`<${Conflict} base=${base} found=${review.diff.mod_revision} />`}
      ${isNew && entry?.lease &&
      html`<${Notice} tone="warning" title="The key will stay for good">
        It had a lease, which may have ended. Saving creates it without one.
      <//>`}
      ${isNew && review.value === '' ? html`<p class="loading">The value is empty.</p>` : html`<${Lines} diff=${review.diff} />`}
    <//>`}
  `;
}
