// Keys and values as text. What cannot be seen is shown as a marked escape.

import { pieces, prefixEnd, toLenientText } from '../core/bytes.js';
import { html } from '../core/preact.js';
import { link } from '../core/route.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Interval} from '../core/session.js' */

/** Further escapes are not marked, because each mark is an element. */
const PIECES_MAX = 2000;
const NAME_BYTES_MAX = 400;

/** @param {string} text @param {boolean} lines true to keep line feeds and tabs */
export function escaped(text, lines) {
  const all = pieces(text, lines);
  const marked = all
    .slice(0, PIECES_MAX)
    .map((piece) => (piece.escaped ? html`<span class="escape">${piece.text}</span>` : piece.text));
  const rest = all.slice(PIECES_MAX).map((piece) => piece.text);
  return [...marked, rest.join('')];
}

/** Name in one line, cut if it is very long. @param {{of: Bytes}} props */
export function Name({ of }) {
  const shown = escaped(toLenientText(of.slice(0, NAME_BYTES_MAX)), false);
  const blank = /^ *$/.test(of) && html`<span class="escape">${'\\x20'.repeat(of.length)}</span>`;
  return html`<bdi class="name">${blank || shown}${of.length > NAME_BYTES_MAX && '…'}</bdi>`;
}

/** @param {{of: Bytes, at?: number}} props */
export const KeyLink = ({ of, at }) =>
  html`<a href=${link('keys', { key: of, at })}><${Name} of=${of} /></a>`;

/** Keys of a permission, in words. @param {{of: Interval}} props */
export function Keys({ of: { key, end } }) {
  if (key <= '\0' && end === '') return 'all keys';
  const first = html`<${Name} of=${key} />`;
  if (end === `${key}\0`) return html`key ${first}`;
  if (end === prefixEnd(key)) return html`prefix ${first}`;
  return end ? html`from ${first} up to <${Name} of=${end} />` : html`from ${first} on`;
}
