// The restores in a page of history, and its end: the way to older pages, or the reason why there are none.

import { html } from '../core/preact.js';
import { link, revisionOf } from '../core/route.js';
import { useApp } from '../core/session.js';
import { Table } from './layout.js';
import { isFiltered } from './origin.js';
import { Notice } from './states.js';

/** @import {View} from '../core/preact.js' */
/** @import {Place} from '../core/route.js' */
/** @import {Gap} from '../core/session.js' */
/** @typedef {{next?: number, oldest_revision: number}} Page */

/** @param {Gap} gap @param {number} columns */
const restored = ({ from, to }, columns) => html`
  <tr key=${`gap ${to}`} class="gap">
    <td colspan=${columns}>
      <strong>The store was restored to revision ${from}, and went on at ${to}.</strong> Changes between the two are lost.
    </td>
  </tr>
`;

/**
 * Table of revisions, the newest first, with a row for each restore among them.
 *
 * @param {{label: string, columns: string[], page: Page, place: Place, rows: {revision: number, row: View}[]}} props
 */
export function HistoryTable({ label, columns, page, place, rows }) {
  const { gaps = [] } = useApp().session;
  const marks = gaps
    .filter(({ to }) => to > (page.next ?? page.oldest_revision) && to <= (revisionOf(place.upto) ?? Infinity))
    .map((gap) => ({ revision: gap.to, row: restored(gap, columns.length) }));
  const all = [...rows, ...marks].sort((a, b) => b.revision - a.revision);
  return html`<${Table} label=${label} columns=${columns}>${all.map(({ row }) => row)}<//>`;
}

/** @param {{page: Page, place: Place}} props */
export function HistoryEnd({ page: { next, oldest_revision: oldest }, place }) {
  const { gaps = [] } = useApp().session;
  const whole = gaps.length ? 'The history begins here. It lacks what a restore has lost.' : 'This is the whole history.';
  const all = isFiltered(place) ? 'No other changes match.' : whole;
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
