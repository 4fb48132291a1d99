// End of a page of history: the way to older pages, or the reason why there are none.

import { html } from '../core/preact.js';
import { link } from '../core/route.js';
import { isFiltered } from './origin.js';
import { Notice } from './states.js';

/** @import {Place} from '../core/route.js' */

/** @param {{page: {next?: number, oldest_revision: number}, place: Place}} props */
export function HistoryEnd({ page: { next, oldest_revision: oldest }, place }) {
  const all = isFiltered(place) ? 'No other changes match.' : 'This is the whole history.';
  const begin = next ? `Revisions down to ${next + 1}` : all;
  return html`
    ${!next && oldest > 1 &&
    html`<div class="padded">
      <${Notice} title="Compaction has ended the history at revision ${oldest}">
        Values that were replaced or deleted up to then are gone. The command <code>metastore restore --from</code> brings
        them back from an archive or a snapshot.
      <//>
    </div>`}
    ${(next || oldest === 1 || place.upto) &&
    html`<div class="card-foot">
      <span class="muted">${(next || (oldest === 1 && !place.upto)) && begin}</span>
      <span class="actions">
        ${place.upto && html`<a href=${link('keys', { ...place, upto: undefined })}>Newest</a>`}
        ${next && html`<a href=${link('keys', { ...place, upto: next })}>Older</a>`}
      </span>
    </div>`}
  `;
}
