// Editor of a value. Saving shows the difference first, and is a compare-and-set.

import { address, compareAndSet, hasStatus, post } from '../core/api.js';
import { fromText, toText } from '../core/bytes.js';
import { keepDraft } from '../core/drafts.js';
import { fromHex, toHex } from '../core/formats.js';
import { useAction } from '../core/load.js';
import { html, useLayoutEffect, useMemo, useRef, useState } from '../core/preact.js';
import { go } from '../core/route.js';
import { useApp } from '../core/session.js';
import { Dialog } from '../parts/dialog.js';
import { submitted } from '../parts/layout.js';
import { Lines } from '../parts/lines.js';
import { Failure, Notice } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Entry} from '../core/api.js' */
/** @import {Bytes} from '../core/bytes.js' */
/** @import {Draft} from '../core/drafts.js' */
/** @import {Diff} from '../parts/lines.js' */
/** @typedef {{key: Bytes, value: Bytes, diff: Diff}} Review */

/**
 * Returns the form in which a value is edited. A text field turns every line ending into a line
 * feed, so it gets only values that come back from it unchanged.
 *
 * @param {Bytes} value
 * @returns {{title: string, text: string, parse: (text: string) => Bytes | undefined}}
 */
function notation(value) {
  const text = toText(value);
  if (text !== undefined && !text.includes('\0')) {
    if (!text.includes('\r')) return { title: 'Value', text, parse: fromText };
    const lines = text.replaceAll('\r\n', '\n');
    const parse = (/** @type {string} */ typed) => fromText(typed.replaceAll('\n', '\r\n'));
    if (!lines.includes('\r') && parse(lines) === value) {
      return { title: 'Value, with CRLF line endings', text: lines, parse };
    }
  }
  return { title: 'Value, in hex', text: toHex(value), parse: fromHex };
}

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
  text: 'entry' in subject ? notation(subject.entry.value).text : '',
});

/** @param {{draft: Draft, onClose: () => void}} props */
export function Editor({ draft, onClose }) {
  const { entry, folder = '' } = draft;
  const { changed } = useApp();
  const { title, text, parse } = useMemo(() => notation(entry?.value ?? ''), [entry]);
  const [review, setReview] = useState(/** @type {Review | null} */ (null));
  const action = useAction();
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  const field = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const base = entry?.mod_revision ?? 0;
  useLayoutEffect(() => {
    const name = form.current?.querySelector('input');
    if (name) name.value = draft.name;
    if (field.current) field.current.value = draft.text;
    field.current?.setSelectionRange(0, 0);
    (name ?? field.current)?.focus();
  }, []);
  function typed() {
    Object.assign(draft, { name: form.current?.querySelector('input')?.value ?? '', text: field.current?.value });
    keepDraft(draft, draft.name !== '' || draft.text !== text);
  }
  function close() {
    keepDraft(draft, false);
    onClose();
  }

  const typedKey = () => entry?.key ?? folder + fromText(draft.name);
  const submit = submitted(() =>
    action.run(async () => {
      const value = parse(draft.text);
      if (value === undefined) throw new Error('The value must be pairs of hex digits, such as 0a ff.');
      setReview(await compare(typedKey(), value));
    }),
  );
  async function save(/** @type {Review} */ { key, value, diff }) {
    try {
      await compareAndSet(key, value, diff.mod_revision);
    } catch (error) {
      if (!hasStatus(error, 412)) throw error;
      setReview(await compare(key, value));
      return false;
    }
    changed(html`Saved <${Name} of=${key} />.`);
    // What was typed while a request was under way is not saved.
    if (typedKey() !== key || parse(draft.text) !== value) return true;
    close();
    if (!entry) go('keys', { key });
    return true;
  }
  const conflict = review && review.diff.mod_revision !== base;
  // A new dialog for a new conflict, so that a second click cannot confirm it unseen.
  return html`
    <form ref=${form} class="stack padded" onSubmit=${submit} onInput=${typed}>
      ${!entry &&
      html`<label>Key<span class="joined">${folder && html`<${Name} of=${folder} />`}
        <input name="name" required autocomplete="off" spellcheck=${false} /></span></label>`}
      <label>${title}<textarea ref=${field} rows="16" spellcheck=${false}></textarea></label>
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
      <${Lines} diff=${review.diff} />
    <//>`}
  `;
}
