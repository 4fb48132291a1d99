// Modal dialog with a form, for everything that changes the store.

import { useAction } from '../core/load.js';
import { html, useEffect, useId, useLayoutEffect, useRef, useState } from '../core/preact.js';
import { submitted } from './layout.js';
import { Failure, Notice } from './states.js';

/** @import {View} from '../core/preact.js' */

/** Fields of the forms that were neither sent nor cancelled. @type {Map<string, {typed: unknown, preset: string}[]>} */
const unsent = new Map();
/** Time after which the user may leave a change whose answer has not come. */
const PATIENCE_MILLIS = 10_000;

/** Forgets the fields of all forms. */
export const dropForms = () => unsent.clear();

/**
 * Keeps what is typed into a dialog, except passwords, for the next time that the dialog opens.
 * A field whose preset value has changed meanwhile begins anew, so that it undoes nobody's change.
 *
 * @param {{current: HTMLDialogElement | null}} dialog
 * @param {string} [id] identifies the form; without it nothing is kept
 */
function useKeptFields(dialog, id = '') {
  const fields = () =>
    /** @type {HTMLInputElement[]} */ ([...(dialog.current?.querySelectorAll('input:not([type=password]), select') ?? [])]);
  const property = (/** @type {HTMLInputElement} */ { type }) => (type === 'checkbox' || type === 'radio' ? 'checked' : 'value');
  useLayoutEffect(() => {
    fields().forEach((field, i) => {
      const kept = unsent.get(id)?.[i];
      // A field that is left alone goes on following its preset value.
      if (!kept || kept.preset !== field.defaultValue || kept.typed === field[property(field)]) return;
      Object.assign(field, { [property(field)]: kept.typed });
    });
    const warn = (/** @type {Event} */ event) => unsent.has(id) && event.preventDefault();
    addEventListener('beforeunload', warn);
    return () => removeEventListener('beforeunload', warn);
  }, []);
  return () => id && unsent.set(id, fields().map((field) => ({ typed: field[property(field)], preset: field.defaultValue })));
}

/**
 * @param {object} props
 * @param {string} [props.form] identifies a form whose fields outlast the dialog
 * @param {View} props.title
 * @param {string} [props.confirm] text of the button; without it the dialog can only be closed
 * @param {(form: Record<string, string>) => Promise<unknown>} props.onConfirm the dialog stays if it
 *   fails or returns false
 * @param {() => void} props.onClose
 * @param {boolean} [props.danger]
 * @param {boolean} [props.wide]
 * @param {View} props.children
 */
export function Dialog({ form: formId, title, confirm, onConfirm, onClose, danger, wide, children }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const id = useId();
  const { busy, error, run } = useAction();
  useEffect(() => element.current?.showModal(), []);
  const [overdue, setOverdue] = useState(false);
  useEffect(() => {
    setOverdue(false);
    const timer = busy ? setTimeout(() => setOverdue(true), PATIENCE_MILLIS) : undefined;
    return () => clearTimeout(timer);
  }, [busy]);
  // A request that is under way cannot be taken back.
  const locked = busy && !overdue;
  const stay = (/** @type {Event & {key?: string}} */ event) =>
    locked && (event.type === 'cancel' || event.key === 'Escape') && event.preventDefault();
  const keep = useKeptFields(element, formId);
  function close() {
    unsent.delete(formId ?? '');
    // Closed by the browser, which gives the focus back to the button that opened it.
    element.current?.close();
  }
  const submit = submitted(
    (form) => confirm && run(async () => (await onConfirm(form)) === false || close()),
  );
  return html`
    <dialog ref=${element} class=${wide ? 'wide' : undefined} aria-labelledby=${id} onClose=${onClose}
      onCancel=${stay} onKeyDown=${stay}>
      <form onSubmit=${submit} onInput=${keep}>
        <h2 id=${id}>${title}</h2>
        <div class="stack">${children}</div>
        <${Failure} error=${error} />
        ${busy && overdue &&
        html`<${Notice} tone="warning" title="No answer yet">The change may still be made if you close this.<//>`}
        <div class="actions">
          <button type="button" disabled=${locked} onClick=${close}>${busy && overdue ? 'Close' : 'Cancel'}</button>
          ${confirm &&
          html`<button class=${danger ? 'danger solid' : 'primary'} aria-disabled=${busy}>
            ${busy ? 'Working…' : confirm}
          </button>`}
        </div>
      </form>
    </dialog>
  `;
}
