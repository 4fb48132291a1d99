// Difference between two values, line by line.

import { toLenientText } from '../core/bytes.js';
import { html } from '../core/preact.js';
import { count } from '../core/units.js';
import { escaped } from './text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @typedef {{sign: string, text: Bytes}} Line */
/** @typedef {{before_line: number, after_line: number, lines: Line[]}} Hunk */
/** @typedef {{mod_revision: number, complete: boolean, hunks: Hunk[]}} Diff */

const LINES_MAX = 1000;
const CONTEXT_BYTES = 300;
const CHANGE_BYTES_MAX = 4000;

const continues = (/** @type {Bytes} */ text, /** @type {number} */ at) => text.charCodeAt(at) >> 6 === 2;
const show = (/** @type {Bytes} */ bytes) => escaped(toLenientText(bytes), true);

/**
 * Shows a line. If it replaces one other line, the part that differs is marked, and a long line is
 * cut around that part.
 *
 * @param {Bytes} text
 * @param {Bytes} [other]
 */
function content(text, other) {
  const clipped = (/** @type {Bytes} */ part) => [
    show(part.slice(0, CHANGE_BYTES_MAX)),
    part.length > CHANGE_BYTES_MAX && '…',
  ];
  if (other === undefined) return clipped(text);
  const shorter = Math.min(text.length, other.length);
  let head = 0;
  while (head < shorter && text[head] === other[head]) head++;
  let tail = 0;
  while (head + tail < shorter && text.at(-1 - tail) === other.at(-1 - tail)) tail++;
  let end = text.length - tail;
  while (head > 0 && continues(text, head)) head--;
  while (continues(text, end)) end++;
  return [
    head > CONTEXT_BYTES && '…',
    show(text.slice(Math.max(0, head - CONTEXT_BYTES), head)),
    html`<mark>${clipped(text.slice(head, end))}</mark>`,
    show(text.slice(end, end + CONTEXT_BYTES)),
    tail > CONTEXT_BYTES && '…',
  ];
}

/** Returns the line that a line replaces, or is replaced by. @param {Line[]} lines @param {number} i */
function partner(lines, i) {
  const removed = lines[i].sign === '+' ? i - 1 : i;
  const signs = [-1, 0, 1, 2].map((step) => lines[removed + step]?.sign ?? ' ').join('');
  return /^[ +]-\+[ -]$/.test(signs) ? lines[removed === i ? i + 1 : removed] : undefined;
}

/** @param {Hunk} hunk @param {number} room */
function rows({ before_line: before, after_line: after, lines }, room) {
  const bare = (/** @type {Line} */ line) => line.text.replace(/\n$/, '');
  return lines.slice(0, room).map((line, i) => {
    const other = partner(lines, i);
    const onlyEndDiffers = other && bare(other) === bare(line) && line.text.endsWith('\n');
    return html`
      <div class="line ${{ '+': 'added', '-': 'removed' }[line.sign] ?? ''}">
        <span class="gutter">${line.sign !== '+' && before++}</span>
        <span class="gutter">${line.sign !== '-' && after++}</span>
        <span class="sign">${line.sign}</span>
        <code>
          ${content(bare(line), other && bare(other))}
          ${onlyEndDiffers && html`<span class="escape">${'\\n'}</span>`}
        </code>
      </div>
    `;
  });
}

/** @param {{diff: Diff}} props */
export function Lines({ diff }) {
  if (!diff.complete) return html`<p class="loading">The values have too many lines to compare.</p>`;
  if (diff.hunks.length === 0) return html`<p class="loading">The values are the same.</p>`;
  let room = LINES_MAX;
  const hunks = diff.hunks.map((hunk) => {
    const shown = room > 0 && html`<div class="hunk">${rows(hunk, room)}</div>`;
    room -= hunk.lines.length;
    return shown;
  });
  return html`
    <div class="lines" role="group" aria-label="Difference" tabindex="0">
      ${hunks}${room < 0 && html`<p class="loading">And ${count(-room, 'more line')}.</p>`}
    </div>
  `;
}
