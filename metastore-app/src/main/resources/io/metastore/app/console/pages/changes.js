// History of a prefix: the revisions that changed it, and the difference between any two.

import { address, get } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { html } from '../core/preact.js';
import { link, revisionOf } from '../core/route.js';
import { mayChange, useApp } from '../core/session.js';
import { count, number } from '../core/units.js';
import { Table } from '../parts/layout.js';
import { filterOf, HistoryTools, isFiltered, OriginCells } from '../parts/origin.js';
import { HistoryEnd, HistoryTable } from '../parts/past.js';
import { Empty, loaded } from '../parts/states.js';
import { Name } from '../parts/text.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */
/** @import {Origin} from '../parts/origin.js' */
/** @typedef {Origin & {revision: number, puts: number, deletes: number, key: Bytes}} Change */
/** @typedef {{changes: Change[], next?: number, oldest_revision: number}} Changes */
/** @typedef {{key: Bytes, kind: string}} Differing */

const PAGE = 25;

/** @param {{prefix: Bytes, from: number, to: number}} props */
function Comparison({ prefix, from, to }) {
  /** @param {AbortSignal} signal @returns {Promise<{keys: Differing[], complete: boolean}>} */
  const read = (signal) => get(address('diff/', prefix, { prefix: true, from, to }), signal);
  const row = (/** @type {Differing} */ { key, kind }) => html`
    <tr>
      <td><span class="badge ${kind}">${kind}</span></td>
      <td class="grow"><a href=${link('keys', { key, view: 'history', from, to })}><${Name} of=${key} /></a></td>
    </tr>
  `;
  return loaded(useLoad(read, [prefix, from, to]), ({ keys, complete }) => html`
    ${keys.length > 0 && html`<${Table} label="Keys that differ" columns=${['Change', 'Key']}>${keys.map(row)}<//>`}
    <div class="card-foot">
      <span class="muted">
        ${complete ? '' : 'More than '}${count(keys.length, 'difference')} from revision ${from} to ${to}
      </span>
      <a href=${link('keys', { prefix, view: 'history' })}>Back to the changes</a>
    </div>
  `);
}

/** @param {{prefix: Bytes, place: Place}} props */
function ChangeList({ prefix, place }) {
  const { session, pulse } = useApp();
  const revision = revisionOf(place.upto);
  /** @param {AbortSignal} signal @returns {Promise<Changes>} */
  const read = (signal) => get(address('changes/', prefix, { revision, limit: PAGE, ...filterOf(place) }), signal);
  return loaded(useLoad(read, [prefix, revision, filterOf(place)], revision ?? pulse), (page) => {
    const row = (/** @type {Change} */ { revision: at, puts, deletes, key, ...origin }) => html`
      <tr key=${at}>
        <td class="number">${at}</td>
        <${OriginCells} of=${origin} />
        <td class="tight">
          ${puts > 0 && html`<span class="badge changed">${number(puts)} written</span> `}
          ${deletes > 0 && html`<span class="badge removed">${number(deletes)} deleted</span>`}
        </td>
        <td class="grow">
          <a href=${link('keys', { key, view: 'history' })}><${Name} of=${key.slice(prefix.length) || key} /></a>
          ${puts + deletes > 1 && html` <span class="muted">and ${number(puts + deletes - 1)} more</span>`}
        </td>
        <td>
          <span class="actions">
            <a href=${link('keys', { prefix, at })}>Browse</a>
            ${at > page.oldest_revision && mayChange(session, prefix, true) &&
            html`<a href=${link('keys', { ...place, restore: at - 1 })}>Restore to before…</a>`}
          </span>
        </td>
      </tr>
    `;
    return html`
      ${page.changes.length === 0
        ? html`<${Empty} icon="clock" title="No ${isFiltered(place) ? 'such ' : ''}changes in these revisions" />`
        : html`<${HistoryTable} label="Changes" columns=${['#Revision', 'When', 'By', 'Change', 'Keys', 'Actions']}
            page=${page} place=${place} rows=${page.changes.map((each) => ({ ...each, row: row(each) }))} />`}
      <${HistoryEnd} page=${page} place=${place} />
    `;
  });
}

/** @param {{prefix: Bytes, place: Place}} props */
export function PrefixHistory({ prefix, place }) {
  const from = revisionOf(place.from);
  const to = revisionOf(place.to);
  return html`
    <${HistoryTools} of=${{ prefix }} place=${place} />
    ${from && to
      ? html`<${Comparison} prefix=${prefix} from=${from} to=${to} />`
      : html`<${ChangeList} prefix=${prefix} place=${place} />`}
  `;
}
