// Way back to the unsaved edits that the page does not show.

import { useDrafts } from '../core/drafts.js';
import { html } from '../core/preact.js';
import { link, revisionOf } from '../core/route.js';
import { Notice } from './states.js';
import { Name } from './text.js';

/** @import {Draft} from '../core/drafts.js' */
/** @import {Place} from '../core/route.js' */

/** @param {Draft} draft */
const item = ({ entry, folder }) =>
  entry
    ? html`<a href=${link('keys', { key: entry.key })}>Go on editing <${Name} of=${entry.key} /></a>`
    : html`<a href=${link('keys', { prefix: folder })}>
        Go on with the new key${folder && html` in <${Name} of=${folder} />`}
      </a>`;

/** @param {{page: string, place: Place}} props */
export function Drafts({ page, place }) {
  const isShown = (/** @type {Draft} */ { entry, folder }) =>
    page === 'keys' && !revisionOf(place.at) && (place.key ? entry?.key === place.key : folder === (place.prefix ?? ''));
  const others = useDrafts().filter((draft) => !isShown(draft));
  return (
    others.length > 0 &&
    html`<${Notice} tone="warning" title="You have unsaved text">
      ${others.map((draft) => html`<div>${item(draft)}</div>`)}
    <//>`
  );
}
