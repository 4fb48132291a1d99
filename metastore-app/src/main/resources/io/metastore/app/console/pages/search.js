// Results of a search. The member reads a bounded number of keys for each request, so a search is
// a series of requests, which pauses when it has found a page.

import { address, get } from '../core/api.js';
import { html, useEffect, useState } from '../core/preact.js';
import { go, link } from '../core/route.js';
import { readsAll, useApp } from '../core/session.js';
import { count } from '../core/units.js';
import { Icon } from '../parts/icon.js';
import { Empty, Failure } from '../parts/states.js';
import { Name } from '../parts/text.js';
import { navigate } from './tree.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */
/** @typedef {{keys: {key: Bytes}[], searched: number, after?: Bytes, revision?: number}} Found */

const PAGE = 100;
const REQUESTS_MAX = 40;

/** @param {{place: Place, at?: number, deleted: Bytes[]}} props */
export function SearchResults({ place, at, deleted }) {
  const values = place.values === 'true';
  const [found, setFound] = useState(/** @type {Found} */ ({ keys: [], searched: 0, revision: at }));
  const [state, setState] = useState(/** @type {{paused?: boolean, error?: Error}} */ ({}));
  useEffect(() => {
    if (state.paused) return undefined;
    const controller = new AbortController();
    async function search() {
      let all = found;
      for (let i = 0; i < REQUESTS_MAX && all.keys.length < found.keys.length + PAGE; i++) {
        const parameters = { text: place.q, values, after: all.after, revision: all.revision };
        /** @type {Found} */
        const page = await get(address('search/', '', parameters), controller.signal);
        all = { ...page, keys: [...all.keys, ...page.keys], searched: all.searched + page.searched };
        setFound(all);
        if (page.after === undefined) break;
      }
    }
    search().then(
      () => setState({ paused: true }),
      (error) => controller.signal.aborted || setState({ paused: true, error }),
    );
    return () => controller.abort();
  }, [state.paused]);

  const row = (/** @type {{key: Bytes}} */ { key }) => html`
    <li class="row">
      <a href=${link('keys', { key, at, q: place.q, values })} aria-current=${key === place.key ? 'true' : undefined}>
        <${Icon} name="file" /><${Name} of=${key} />
      </a>
    </li>
  `;
  const none = readsAll(useApp().session) ? 'No key matches' : 'No key that you may read matches';
  const keys = found.keys.filter(({ key }) => !deleted.includes(key));
  const ended = state.paused && found.after === undefined && !state.error;
  return html`
    <div class="search-bar">
      <label class="check">
        <input type="checkbox" checked=${values} onChange=${() => go('keys', { ...place, values: !values })} />
        Also in values
      </label>
      <a href=${link('keys', { ...place, q: undefined, values: undefined })}>Back to the tree</a>
    </div>
    <ul class="tree" onKeyDown=${navigate}>${keys.map(row)}</ul>
    ${ended && keys.length === 0 && html`<${Empty} icon="search" title=${none} />`}
    <${Failure} error=${state.error} />
    <div class="search-bar">
      <span class="muted" role="status">
        ${keys.length} found in ${count(found.searched, 'key')}${!state.paused && '…'}
      </span>
      ${state.paused && !ended && html`<button class="quiet" onClick=${() => setState({})}>Search on</button>`}
    </div>
  `;
}
