// Page of the keys: the tree or a search at the left, a key or a prefix at the right.

import { fromText, toLenientText } from '../core/bytes.js';
import { html, useEffect, useRef, useState } from '../core/preact.js';
import { go, link, revisionOf } from '../core/route.js';
import { mayChange, useApp } from '../core/session.js';
import { localTime } from '../core/units.js';
import { Icon } from '../parts/icon.js';
import { submitted } from '../parts/layout.js';
import { ZONE } from '../parts/origin.js';
import { FullQuotas } from '../parts/quotas.js';
import { Notice } from '../parts/states.js';
import { Name } from '../parts/text.js';
import { KeyPane } from './key.js';
import { PrefixPane } from './prefix.js';
import { RestoreDialog } from './restore.js';
import { SearchResults } from './search.js';
import { Tree } from './tree.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */

const CRUMBS_MAX = 12;

/** Path of a key or a prefix, with a link for each folder. @param {{path: Bytes, at?: number}} props */
function Crumbs({ path, at }) {
  const folders = [...path.slice(0, -1).matchAll(/[^/]*\//g)].slice(0, CRUMBS_MAX);
  const crumbs = folders.map(({ 0: name, index }) => {
    const prefix = path.slice(0, index + name.length);
    return html`<a href=${link('keys', { prefix, at })}><${Name} of=${name} /></a>`;
  });
  const rest = path.slice(folders.map((folder) => folder[0]).join('').length);
  return html`<h2 class="crumbs">${path ? html`${crumbs}<${Name} of=${rest} />` : 'All keys'}</h2>`;
}

/** @param {{place: Place, onSearch: () => void}} props */
function SearchForm({ place, onSearch }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  useEffect(() => {
    if (input.current) input.current.value = toLenientText(place.q ?? '');
  }, [place.q]);
  useEffect(() => {
    const focus = (/** @type {KeyboardEvent} */ event) => {
      const target = /** @type {Element} */ (event.target);
      if (event.key !== '/' || target.closest('input, textarea, select, dialog')) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener('keydown', focus);
    return () => removeEventListener('keydown', focus);
  }, []);
  const search = submitted(({ q }) =>
    fromText(q) === place.q ? onSearch() : go('keys', { ...place, q: fromText(q) || undefined }),
  );
  return html`
    <form class="search" role="search" onSubmit=${search}>
      <${Icon} name="search" />
      <input ref=${input} name="q" type="search" aria-label="Search keys" placeholder="Search keys" />
      <kbd aria-hidden="true">/</kbd>
    </form>
  `;
}

/** @param {{place: Place}} props */
export function KeysPage({ place }) {
  const { session } = useApp();
  const isPrefix = !place.key;
  const path = place.key || (place.prefix ?? '');
  const at = revisionOf(place.at);
  const restore = revisionOf(place.restore);
  const time = place.time && Date.parse(place.time) ? `, as of ${localTime(place.time)} in ${ZONE}` : '';
  const [repeats, setRepeats] = useState(0);
  const search = JSON.stringify([place.q, place.values, at, repeats, session.readable]);
  // A search shows the keys of one revision. Those that turn out to be deleted leave its results.
  const [deleted, setDeleted] = useState(/** @type {Bytes[]} */ ([]));
  useEffect(() => setDeleted([]), [search]);
  const noteRead = (/** @type {Bytes} */ key, /** @type {boolean} */ exists) =>
    place.q && setDeleted((last) => [...last.filter((each) => each !== key), ...(exists ? [] : [key])]);
  const Pane = isPrefix ? PrefixPane : KeyPane;
  const crumbs = html`<${Crumbs} path=${path} at=${at} />`;
  return html`
    <h1 class="unseen">Keys</h1>
    ${at &&
    html`<${Notice} title="You are looking at revision ${at}${time}">
      <span class="actions">
        <a href=${link('keys', { ...place, at: undefined, time: undefined })}>Back to the present</a>
        ${at >= session.compact_revision && mayChange(session, path, isPrefix) &&
        html`<a href=${link('keys', { ...place, restore: at })}>Restore this ${isPrefix ? 'prefix' : 'key'}…</a>`}
      </span>
    <//>`}
    ${!at && html`<${FullQuotas} path=${path} />`}
    <div class="split">
      <nav class="card browser" aria-label="Keys">
        <${SearchForm} place=${place} onSearch=${() => setRepeats(repeats + 1)} />
        ${place.q
          ? html`<${SearchResults} key=${search} place=${place} at=${at} deleted=${deleted} />`
          : html`<${Tree} path=${path} isPrefix=${isPrefix} at=${at} />`}
      </nav>
      <section class="card pane">
        <${Pane} key=${path} path=${path} place=${place} at=${at} crumbs=${crumbs} onRead=${noteRead} />
      </section>
    </div>
    ${restore &&
    html`<${RestoreDialog} key=${`${restore} ${path}`} path=${path} isPrefix=${isPrefix} revision=${restore} place=${place} />`}
  `;
}
