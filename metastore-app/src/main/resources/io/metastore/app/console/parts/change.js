// Button that opens a dialog for one small change.

import { html, useState } from '../core/preact.js';
import { useApp } from '../core/session.js';
import { Dialog } from './dialog.js';

/** @import {View} from '../core/preact.js' */

/**
 * @param {object} props
 * @param {string} props.button text of the button
 * @param {string} props.title title of the dialog, and the button's full name
 * @param {string} props.confirm
 * @param {(form: Record<string, string>) => Promise<unknown>} props.change
 * @param {boolean} [props.danger]
 * @param {boolean} [props.quiet]
 * @param {View} props.children
 */
export function Change({ button, title, confirm, change, danger, quiet, children }) {
  const { session, changed } = useApp();
  const [open, setOpen] = useState(false);
  const run = (/** @type {Record<string, string>} */ form) => change(form).then(() => changed(null));
  return html`
    <button class="${quiet ? 'quiet' : ''} ${danger ? 'danger' : ''}" title=${title} onClick=${() => setOpen(true)}>
      ${button}
    </button>
    ${open &&
    html`<${Dialog} form=${JSON.stringify([session.user, title])} title=${title} confirm=${confirm} danger=${danger}
      onConfirm=${run} onClose=${() => setOpen(false)}>
      ${children}
    <//>`}
  `;
}
