// Modal dialog with a form, for everything that changes the store.

import { useAction } from '../core/load.js';
import { html, useEffect, useId, useRef } from '../core/preact.js';
import { submitted } from './layout.js';
import { Failure } from './states.js';

/** @import {View} from '../core/preact.js' */

/**
 * @param {object} props
 * @param {View} props.title
 * @param {string} [props.confirm] text of the button; without it the dialog can only be closed
 * @param {(form: Record<string, string>) => Promise<unknown>} props.onConfirm the dialog stays if it
 *   fails or returns false
 * @param {() => void} props.onClose
 * @param {boolean} [props.danger]
 * @param {boolean} [props.wide]
 * @param {View} props.children
 */
export function Dialog({ title, confirm, onConfirm, onClose, danger, wide, children }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const id = useId();
  const { busy, error, run } = useAction();
  useEffect(() => element.current?.showModal(), []);
  // Closed by the browser, which gives the focus back to the button that opened it.
  const close = () => element.current?.close();
  const submit = submitted(
    (form) => confirm && run(async () => (await onConfirm(form)) === false || close()),
  );
  return html`
    <dialog ref=${element} class=${wide ? 'wide' : undefined} aria-labelledby=${id} onClose=${onClose}>
      <form onSubmit=${submit}>
        <h2 id=${id}>${title}</h2>
        <div class="stack">${children}<${Failure} error=${error} /></div>
        <div class="actions">
          <button type="button" onClick=${close}>Cancel</button>
          ${confirm &&
          html`<button class=${danger ? 'danger solid' : 'primary'} aria-disabled=${busy}>
            ${busy ? 'Working…' : confirm}
          </button>`}
        </div>
      </form>
    </dialog>
  `;
}
