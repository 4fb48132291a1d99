// Field for a value of any bytes: text with either line ending, hex, or the content of a file.

import { fromArray, fromText } from '../core/bytes.js';
import { notate, PARSERS, toHex } from '../core/formats.js';
import { useAction } from '../core/load.js';
import { html, useLayoutEffect, useRef, useState } from '../core/preact.js';
import { size } from '../core/units.js';
import { Failure } from './states.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Notation} from '../core/formats.js' */
/** @typedef {{notation: Notation, text: string}} Typed */

/** A larger file would freeze the tab. */
const FILE_BYTES_MAX = 4 << 20;
const NOTATIONS = {
  lf: { option: 'Text with LF', title: 'Value' },
  crlf: { option: 'Text with CRLF', title: 'Value, with CRLF line endings' },
  hex: { option: 'Hex', title: 'Value, in hex' },
};

/** Returns the value, or throws the reason why the text is none. @param {Typed} typed @returns {Bytes} */
export function valueOf({ notation, text }) {
  const value = PARSERS[notation](text);
  if (value === undefined) throw new Error('The value must be pairs of hex digits, such as 0a ff.');
  return value;
}

/** @param {Typed} typed @param {Notation} notation @returns {Typed} */
function converted(typed, notation) {
  if (notation === 'hex') return { notation, text: toHex(valueOf(typed)) };
  const { notation: fitting, text } = typed.notation === 'hex' ? notate(valueOf(typed)) : typed;
  if (fitting === 'hex') throw new Error('These bytes are no text with one kind of line ending.');
  return { notation, text };
}

/** @param {{typed: Typed, onChange: (typed: Typed) => void}} props the parent keeps `typed` current */
export function ValueField({ typed, onChange }) {
  const field = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [notation, setNotation] = useState(typed.notation);
  const { error, run } = useAction();
  useLayoutEffect(() => {
    if (field.current) field.current.value = typed.text;
    field.current?.setSelectionRange(0, 0);
  }, []);
  function replace(/** @type {Typed} */ next) {
    if (field.current) field.current.value = next.text;
    setNotation(next.notation);
    onChange(next);
  }
  /** A text that replaces the whole value keeps its line endings, which the field would change. */
  function paste(/** @type {ClipboardEvent & {target: HTMLTextAreaElement}} */ event) {
    const { selectionStart: start, selectionEnd: end, value } = event.target;
    const text = event.clipboardData?.getData('text/plain') ?? '';
    const differs = text.includes('\r') || (notation === 'crlf' && text.includes('\n'));
    if (notation === 'hex' || end - start < value.length || !differs) return;
    event.preventDefault();
    replace(notate(fromText(text)));
  }
  const choose = (/** @type {{target: {value: Notation}}} */ { target: { value } }) =>
    run(async () => replace(converted(typed, value)));
  const upload = (/** @type {{target: HTMLInputElement}} */ { target }) =>
    run(async () => {
      const file = target.files?.[0];
      if (!file) return;
      target.value = '';
      if (file.size > FILE_BYTES_MAX) {
        throw new Error(`The file has more than ${size(FILE_BYTES_MAX)}. Use the command line client for it.`);
      }
      replace(notate(fromArray(new Uint8Array(await file.arrayBuffer()))));
    });
  return html`
    <label>${NOTATIONS[notation].title}<textarea ref=${field} rows="16" spellcheck=${false} onPaste=${paste}
      onInput=${() => onChange({ notation, text: field.current?.value ?? '' })}></textarea></label>
    <div class="actions">
      <label class="check">Format<select value=${notation} onChange=${choose}>
        ${Object.entries(NOTATIONS).map(([value, { option }]) => html`<option value=${value}>${option}</option>`)}
      </select></label>
      <button type="button" onClick=${() => picker.current?.click()}>Load a file…</button>
      <input ref=${picker} type="file" hidden onChange=${upload} />
    </div>
    <${Failure} error=${error} />
  `;
}
