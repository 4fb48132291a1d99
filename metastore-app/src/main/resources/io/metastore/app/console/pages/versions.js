// History of one key: its versions, and the difference between any two.

import { address, get } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { html } from '../core/preact.js';
import { go, link, revisionOf } from '../core/route.js';
import { mayChange, useApp } from '../core/session.js';
import { size } from '../core/units.js';
import { Lines } from '../parts/lines.js';
import { filterOf, HistoryTools, isFiltered, OriginCells } from '../parts/origin.js';
import { HistoryEnd, HistoryTable } from '../parts/past.js';
import { Empty, loaded } from '../parts/states.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */
/** @import {Origin} from '../parts/origin.js' */
/** @typedef {Origin & {revision: number, deleted: boolean, version?: number, bytes?: number}} Version */
/** @typedef {{versions: Version[], next?: number, oldest_revision: number}} History */

const PAGE = 15;

/** @param {{path: Bytes, from: number, to: number}} props */
function Comparison({ path, from, to }) {
  const load = useLoad((signal) => get(address('diff/', path, { from, to }), signal), [path, from, to]);
  return html`
    <div class="stack padded">
      <h3>From revision ${from} to revision ${to}</h3>
      ${loaded(load, (diff) => html`<${Lines} diff=${diff} />`)}
    </div>
  `;
}

/** @param {{path: Bytes, place: Place}} props */
export function KeyHistory({ path: key, place }) {
  const { session, pulse } = useApp();
  const revision = revisionOf(place.upto);
  /** @param {AbortSignal} signal @returns {Promise<History>} */
  const read = (signal) => get(address('history/', key, { revision, limit: PAGE, ...filterOf(place) }), signal);
  const list = loaded(useLoad(read, [key, revision, filterOf(place)], revision ?? pulse), (page) => {
    // The oldest version may have been written before the compaction, and is read at its mark.
    const readable = (/** @type {Version} */ version) => Math.max(version.revision, page.oldest_revision);
    const [newest, previous] = page.versions.slice(0, 2).map(readable);
    const from = revisionOf(place.from) ?? previous;
    const to = revisionOf(place.to) ?? newest;
    const row = (/** @type {Version} */ version, /** @type {number} */ i) => {
      const at = readable(version);
      const choice = (/** @type {string} */ side, /** @type {number} */ chosen) => html`
        <td><input type="radio" name=${side} aria-label="Compare ${side} revision ${version.revision}"
          checked=${chosen === at} onChange=${() => go('keys', { ...place, from, to, [side]: at })} /></td>
      `;
      const isCurrent = i === 0 && !revision && !place.user && !place.until;
      const event = version.version === 1 ? 'created' : 'changed';
      return html`
        <tr key=${version.revision}>
          ${choice('from', from)}${choice('to', to)}
          <td class="number">${version.revision}</td>
          <${OriginCells} of=${version} />
          <td class="grow">
            <span class="badge ${version.deleted ? 'removed' : event}">${version.deleted ? 'deleted' : event}</span>
            ${isCurrent && html` <span class="muted">current</span>`}
          </td>
          <td class="number">${version.deleted ? '' : size(version.bytes ?? 0)}</td>
          <td>
            ${!version.deleted &&
            html`<span class="actions">
              <a href=${link('keys', { key, at })}>View</a>
              ${!isCurrent && mayChange(session, key) &&
              html`<a href=${link('keys', { ...place, restore: at })}>Restore…</a>`}
            </span>`}
          </td>
        </tr>
      `;
    };
    return html`
      ${page.versions.length === 0
        ? html`<${Empty} icon="clock" title=${isFiltered(place) ? 'No such versions' : 'No versions of this key are kept'} />`
        : html`<${HistoryTable} label="Versions"
            columns=${['From', 'To', '#Revision', 'When', 'By', 'Event', '#Size', 'Actions']}
            page=${page} place=${place} rows=${page.versions.map((each, i) => ({ ...each, row: row(each, i) }))} />`}
      <${HistoryEnd} page=${page} place=${place} />
      ${from && to && html`<${Comparison} path=${key} from=${from} to=${to} />`}
    `;
  });
  return html`<${HistoryTools} of=${{ key }} place=${place} />${list}`;
}
