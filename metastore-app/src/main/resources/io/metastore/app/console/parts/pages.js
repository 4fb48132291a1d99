// Search and pages of the lists of leases and locks. The address has the text and the page.

import { list } from '../core/api.js';
import { fromText, toLenientText } from '../core/bytes.js';
import { useLoad, useTick } from '../core/load.js';
import { html, useRef } from '../core/preact.js';
import { go, link } from '../core/route.js';
import { useApp } from '../core/session.js';
import { Icon } from './icon.js';
import { submitted } from './layout.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Place} from '../core/route.js' */
/** @typedef {{items: any[], complete: boolean, next?: Bytes}} Page */

const PAGE = 100;
const REQUESTS_MAX = 20;
/** A page that takes several requests is read again only so often, to spare the member. */
const COSTLY_MILLIS = 30_000;

/**
 * Reads a page, and keeps it current. The member searches a bounded part of the store for each
 * request, so a page may take several.
 *
 * @param {(parameters: {text?: Bytes, limit: number}, start?: Bytes) => string} url
 * @param {Place} place
 * @param {unknown} pulse
 */
export function usePage(url, place, pulse) {
  const costly = useRef(false);
  const rarely = `${useTick(COSTLY_MILLIS)} ${useApp().changes}`;
  async function read(/** @type {AbortSignal} */ signal) {
    /** @type {Page} */
    let page = { items: [], complete: false, next: place.start };
    let requests = 0;
    do {
      const part = await list(url({ text: place.q, limit: PAGE - page.items.length }, page.next), signal);
      page = { ...part, items: [...page.items, ...part.items] };
    } while (++requests < REQUESTS_MAX && page.next && page.items.length < PAGE);
    costly.current = requests > 1;
    return page;
  }
  return useLoad(read, [place.q, place.start], costly.current ? rarely : pulse);
}

/** @param {{page: string, place: Place, title: string}} props */
export const PageSearch = ({ page, place, title }) => html`
  <form class="search" role="search" onSubmit=${submitted(({ q }) => go(page, { q: fromText(q) || undefined }))}>
    <${Icon} name="search" />
    <input key=${place.q} name="q" type="search" aria-label=${title} placeholder=${title}
      defaultValue=${toLenientText(place.q ?? '')} />
  </form>
`;

/** @param {{page: string, place: Place, next?: Bytes}} props */
export const PageLinks = ({ page, place: { q, start }, next }) =>
  (start || next) &&
  html`<div class="card-foot">
    <span>${start && html`<a href=${link(page, { q })}>First page</a>`}</span>
    ${next && html`<a href=${link(page, { q, start: next })}>Next page</a>`}
  </div>`;
