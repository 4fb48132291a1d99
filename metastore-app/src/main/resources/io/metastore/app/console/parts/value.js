// Viewer of a value as text, JSON, YAML or hex.

import { fromText, toArray, toLenientText, toText } from '../core/bytes.js';
import { hexDump, looksLikeYaml, notate, parseJson, toJson, toYaml } from '../core/formats.js';
import { html, useMemo, useState } from '../core/preact.js';
import { escaped } from './text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Node} from '../core/formats.js' */

/** Characters that are shown at first, and that are coloured at most. */
const SHOWN = 32_768;
const TOKEN = new RegExp(
  [
    /("(?:[^"\\\n]|\\.){0,200}"(?=:)|(?<![^ \n])[\w./-]{1,200}(?=:(?:\s|$)))/.source,
    /("(?:[^"\\\n]|\\.){0,2000}")/.source,
    /((?<![^ \n])(?:-?\d[\d.e+-]{0,40}|true|false|null)(?=,?$))/.source,
    /((?<![^ \n])#.*)/.source,
  ].join('|'),
  'm',
);
const CLASSES = ['', 'token-name', 'token-string', 'token-literal', 'token-comment'];

/** @param {string} text */
const coloured = (text) =>
  text.split(TOKEN).map((part, i) => {
    const kind = CLASSES[i % CLASSES.length];
    return part && (kind ? html`<span class=${kind}>${escaped(part, true)}</span>` : escaped(part, true));
  });

/** @param {Bytes} value @returns {{tree?: Node, formats: string[], usual: string}} */
function inspect(value) {
  const text = toText(value);
  if (text === undefined || text.includes('\0')) return { formats: ['Text', 'Hex'], usual: 'Hex' };
  const tree = parseJson(text);
  if (tree === undefined) {
    return { formats: ['Text', 'YAML', 'Hex'], usual: looksLikeYaml(text) ? 'YAML' : 'Text' };
  }
  const usual = typeof tree === 'string' ? 'Text' : 'JSON';
  return { tree, formats: ['Text', 'JSON', 'YAML', 'Hex'], usual };
}

/** @param {Bytes} value @param {Node | undefined} tree @param {string} format @param {boolean} whole */
function layOut(value, tree, format, whole) {
  let text;
  if (format === 'Hex') text = hexDump(whole ? value : value.slice(0, SHOWN));
  else if (format === 'Text' || tree === undefined) text = toLenientText(value);
  else text = format === 'JSON' ? toJson(tree) : toYaml(tree);
  const head = text.slice(0, SHOWN);
  const cut = !whole && text.length > SHOWN;
  const isCode = format === 'JSON' || format === 'YAML';
  if (whole && text.length > SHOWN) return { cut, content: escaped(text, true) };
  return { cut, content: isCode ? coloured(head) : escaped(head, true) };
}

/** @param {Bytes} value */
function download(value) {
  const blob = new Blob([toArray(value)], { type: 'application/octet-stream' });
  const href = URL.createObjectURL(blob);
  Object.assign(document.createElement('a'), { href, download: 'value.bin' }).click();
  URL.revokeObjectURL(href);
}

/** @param {{value: Bytes}} props */
export function Value({ value }) {
  const [chosen, choose] = useState('');
  const [whole, setWhole] = useState(false);
  const { tree, formats, usual } = useMemo(() => inspect(value), [value]);
  const format = formats.includes(chosen) ? chosen : usual;
  // Lines that all end in CRLF are shown without escapes, and copied with their endings.
  const typed = useMemo(() => (value.includes('\r') ? notate(value) : undefined), [value]);
  const lines = typed?.notation === 'crlf' && (format === 'Text' || (format === 'YAML' && tree === undefined)) && typed.text;
  const { cut, content } = useMemo(() => layOut(lines ? fromText(lines) : value, tree, format, whole), [value, format, whole]);
  function copy(/** @type {ClipboardEvent} */ event) {
    if (!lines) return;
    event.clipboardData?.setData('text/plain', String(getSelection()).replace(/\r?\n/g, '\r\n'));
    event.preventDefault();
  }
  const choice = (/** @type {string} */ name) =>
    html`<button aria-pressed=${name === format} onClick=${() => choose(name)}>${name}</button>`;
  return html`
    <div class="value">
      <div class="value-bar">
        <div class="choices" role="group" aria-label="Format">${formats.map(choice)}</div>
        ${lines && html`<span class="muted">CRLF line endings</span>`}
        <button class="quiet" onClick=${() => download(value)}>Download</button>
      </div>
      ${value === ''
        ? html`<p class="loading">The value is empty.</p>`
        : html`<pre class=${format === 'Hex' ? 'rows' : undefined} tabindex="0" onCopy=${copy}>${content}</pre>`}
      ${cut &&
      html`<div class="value-bar">
        <span class="muted">This is the beginning of a long value.</span>
        <button class="quiet" onClick=${() => setWhole(true)}>Show all</button>
      </div>`}
    </div>
  `;
}
