// The state of the console is in the fragment of its address: #/keys?key=app/config&view=history.
// An address only ever shows something. Changes need a click.

import { query } from './api.js';
import { decode } from './bytes.js';
import { useEffect, useState } from './preact.js';

/** @import {Parameters} from './api.js' */
/** @typedef {Record<string, string | undefined>} Place */

const VISIT = 'metastore-visit';

/** @param {string} page @param {Parameters} [place] */
export function link(page, place = {}) {
  const search = query(place).replaceAll('%2f', '/');
  return `#/${page}${search && '?'}${search}`;
}

/** @param {string} page @param {Parameters} [place] */
export function go(page, place) {
  location.hash = link(page, place);
}

/** Returns the revision in a parameter, if it is one. @param {string | undefined} text */
export const revisionOf = (text) =>
  /^[1-9]\d*$/.test(text ?? '') && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;

/** Returns the number of users who have left this tab. */
export const visitNumber = () => Number(sessionStorage.getItem(VISIT));

/** Makes the addresses in this tab's history lose their keys, because their user has left. */
export function endVisit() {
  sessionStorage.setItem(VISIT, String(visitNumber() + 1));
  dispatchEvent(new HashChangeEvent('hashchange'));
}

function current() {
  // A page cannot delete entries of the history, so each entry notes its visit.
  const visit = visitNumber();
  const noted = history.state?.visit;
  if (noted === undefined) history.replaceState({ visit }, '');
  else if (noted !== visit) history.replaceState({ visit }, '', location.href.replace(/(#[^?]*).*/s, '$1'));
  const [, page = '', search = ''] = /^#\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  /** @type {Place} */
  const place = Object.fromEntries(
    [...search.matchAll(/([^&=]+)=([^&]*)/g)].map(([, name, value]) => [name, decode(value)]),
  );
  return { page: page || 'keys', place };
}

export function useRoute() {
  const [route, setRoute] = useState(current);
  useEffect(() => {
    const update = () => setRoute(current());
    update();
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return route;
}
