// Tree of the keys. A folder is read when it is opened, one page at a time.

import { address, get } from '../core/api.js';
import { label } from '../core/bytes.js';
import { retry, useLoad } from '../core/load.js';
import { html, useEffect, useRef, useState } from '../core/preact.js';
import { link } from '../core/route.js';
import { covers, useApp } from '../core/session.js';
import { short } from '../core/units.js';
import { Icon } from '../parts/icon.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {View} from '../core/preact.js' */
/** @typedef {{key: Bytes, keys?: number}} Child */
/** @typedef {{keys: number, children: Child[], next?: Bytes}} TreePage */
/** @typedef {{path: Bytes, isPrefix: boolean, at?: number}} Selection */

const PAGE = 50;
/** Deeper folders open only by a click, because each takes a request. */
const DEPTH_MAX = 12;
/** A longer key may not fit into the address of a page. */
const JUMP_BYTES_MAX = 1024;

/** Scrolls the tree, and not the page, to a row that is out of sight. @param {HTMLElement | null} row */
function reveal(row) {
  queueMicrotask(() => {
    const tree = row?.closest('.tree');
    if (!row || !tree) return;
    const offset = row.getBoundingClientRect().top - tree.getBoundingClientRect().top;
    if (offset < 0 || offset + row.offsetHeight > tree.clientHeight) tree.scrollTop += offset - tree.clientHeight / 2;
  });
}

const CURRENT = { 'aria-current': 'true', ref: reveal };

/**
 * @param {{child: Child, parent: Bytes, alone: boolean, selection: Selection}} props
 * @returns {View}
 */
function Folder({ child, parent, alone, selection }) {
  const prefix = child.key;
  const depth = prefix.split('/').length - 1;
  const leads = depth <= DEPTH_MAX && selection.path.startsWith(prefix);
  const [open, setOpen] = useState(leads || (alone && depth <= 2));
  useEffect(() => {
    if (leads) setOpen(true);
  }, [leads, selection.path]);
  const current = selection.isPrefix && selection.path === prefix;
  return html`
    <li>
      <div class="row">
        <button class="toggle" tabindex="-1" aria-expanded=${open} aria-label="Folder ${label(prefix)}"
          onClick=${() => setOpen(!open)}><${Icon} name="chevron" /></button>
        <a href=${link('keys', { prefix, at: selection.at })} ...${current && CURRENT}>
          <${Icon} name="folder" /><${Name} of=${prefix.slice(parent.length)} />
          <span class="tally">${short(child.keys ?? 0)}</span>
        </a>
      </div>
      ${open && html`<ul><${Children} prefix=${prefix} selection=${selection} /></ul>`}
    </li>
  `;
}

/** Returns the child of a folder that leads to a path; empty if none does. @param {Bytes} prefix @param {Bytes} path */
const childTowards = (prefix, path) =>
  path.startsWith(prefix) ? path.slice(0, path.indexOf('/', prefix.length) + 1 || undefined) : '';

/**
 * A page of a folder. If the selection is on a later page, the page that begins with it follows.
 *
 * @param {{prefix: Bytes, from?: Bytes, selection: Selection}} props
 * @returns {View}
 */
function Children({ prefix, from, selection }) {
  const { session, pulse } = useApp();
  const [more, setMore] = useState(false);
  const jump = useRef('');
  const { at } = selection;
  const load = useLoad(
    /** @returns {Promise<TreePage>} */
    (signal) => get(address('tree/', prefix, { from, revision: at, limit: PAGE }), signal),
    [prefix, at],
    `${from} ${at ?? pulse}`,
  );
  if (load.error) {
    return html`<li class="loading">
      Cannot be read: ${load.error.message} <button class="quiet" onClick=${retry}>Try again</button>
    </li>`;
  }
  if (!load.data) return html`<li class="loading">Loading…</li>`;
  const { children, next } = load.data;
  const isLater = (/** @type {Bytes} */ key) => key > (children.at(-1)?.key ?? '') && key.length <= JUMP_BYTES_MAX;
  // The later page stays while the selection moves on, so that no row moves under the pointer.
  [jump.current = ''] = [jump.current, childTowards(prefix, selection.path)].filter(isLater).sort();
  const none = covers(session.readable, prefix, true) ? 'No keys' : 'No keys that you may read';
  const row = (/** @type {Child} */ child) => {
    if (child.keys !== undefined) {
      return html`<${Folder} key=${`/${child.key}`} child=${child} parent=${prefix}
        alone=${children.length === 1} selection=${selection} />`;
    }
    const current = !selection.isPrefix && selection.path === child.key;
    const name = child.key.slice(prefix.length);
    return html`
      <li key=${`-${child.key}`} class="row leaf">
        <a href=${link('keys', { key: child.key, at })} ...${current && CURRENT}>
          <${Icon} name="file" />${name ? html`<${Name} of=${name} />` : html`<em>the folder's own key</em>`}
        </a>
      </li>
    `;
  };
  return html`
    ${children.map(row)}
    ${children.length === 0 && !from && html`<li class="loading">${none}</li>`}
    ${next !== undefined &&
    (more || (jump.current && jump.current <= next)
      ? html`<${Children} prefix=${prefix} from=${next} selection=${selection} />`
      : html`<li class="row leaf"><button class="quiet" onClick=${() => setMore(true)}>Show more</button></li>
          ${jump.current &&
          html`<${Children} key=${jump.current} prefix=${prefix} from=${jump.current} selection=${selection} />`}`)}
  `;
}

/** Moves through the rows with the arrow keys, and opens and closes folders. @param {KeyboardEvent} event */
export function navigate(event) {
  const target = /** @type {HTMLElement} */ (event.target);
  const list = /** @type {HTMLElement} */ (event.currentTarget);
  const rows = /** @type {HTMLElement[]} */ ([...list.querySelectorAll('.row > :is(a, .quiet)')]);
  const toggle = /** @type {HTMLElement | null} */ (target.previousElementSibling);
  const open = toggle?.getAttribute('aria-expanded') === 'true';
  /** @type {Record<string, () => void>} */
  const moves = {
    ArrowDown: () => rows[rows.indexOf(target) + 1]?.focus(),
    ArrowUp: () => rows[rows.indexOf(target) - 1]?.focus(),
    ArrowRight: () => (open ? moves.ArrowDown() : toggle?.click()),
    ArrowLeft: () =>
      open ? toggle?.click() : target.closest('ul')?.closest('li')?.querySelector('a')?.focus(),
  };
  if (event.key in moves && !event.altKey) {
    event.preventDefault();
    moves[event.key]();
  }
}

/** @param {Selection} selection */
export const Tree = (selection) => html`
  <ul class="tree" onKeyDown=${navigate}>
    <li class="row">
      <a href=${link('keys', { at: selection.at })} aria-current=${selection.path ? undefined : 'true'}>
        <${Icon} name="key" />All keys
      </a>
    </li>
    <${Children} prefix="" selection=${selection} />
  </ul>
`;
