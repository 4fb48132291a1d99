// The user and the store's revision, for all pages. The permissions here only decide which buttons
// are offered: the member checks every request.

import { prefixEnd } from './bytes.js';
import { createContext, useContext } from './preact.js';

/** @import {Bytes} from './bytes.js' */
/** @import {View} from './preact.js' */
/** @import {Quota} from './quotas.js' */
/** @typedef {{key: Bytes, end: Bytes}} Interval */
/** @typedef {{from: number, to: number}} Gap a jump of the revision at a restore */
/**
 * @typedef {object} Session
 * @property {boolean} authentication
 * @property {string} user
 * @property {boolean} admin
 * @property {string[]} operations
 * @property {string[]} roles
 * @property {Interval[]} readable
 * @property {Interval[]} writable
 * @property {number} revision
 * @property {number} compact_revision
 * @property {Gap[]} [gaps] missing if a proxy has chosen a member of release 0.9.0
 */
/**
 * @typedef {object} App
 * @property {Session} session
 * @property {string} pulse changes whenever the keys that the user sees may have changed
 * @property {number} changes number of the user's own changes
 * @property {(message: View) => void} changed reports a change by the user, and reads again
 * @property {() => void} [dismiss] removes that report; missing before the first session
 * @property {Quota[]} quotas those of the user's quotas that are nearly full, or full
 */

export const AppContext = createContext(/** @type {App} */ ({}));
export const useApp = () => useContext(AppContext);

/**
 * Returns true if intervals contain a key, or all keys of a prefix.
 *
 * @param {Interval[]} intervals
 * @param {Bytes} key
 * @param {boolean} [isPrefix]
 */
export function covers(intervals, key, isPrefix) {
  const end = isPrefix ? prefixEnd(key) : `${key}\0`;
  return intervals.some(
    (each) => each.key <= (key || '\0') && (each.end === '' || (end !== '' && end <= each.end)),
  );
}

/** Returns true if no list hides anything from the user. @param {Session} session */
export const readsAll = (session) => covers(session.readable, '', true);

/**
 * Returns true if the user may read and write, as every change in the console does both.
 *
 * @param {Session} session
 * @param {Bytes} key
 * @param {boolean} [isPrefix]
 */
export const mayChange = (session, key, isPrefix) =>
  covers(session.readable, key, isPrefix) && covers(session.writable, key, isPrefix);

/** Returns true if the user may change some key with a prefix. @param {Session} session @param {Bytes} prefix */
export function mayCreateIn(session, prefix) {
  const overlap = (/** @type {Interval[]} */ all) => all.every(({ key }) => all.every(({ end }) => end === '' || key < end));
  const folder = { key: prefix, end: prefixEnd(prefix) };
  return session.writable.some((writable) => session.readable.some((readable) => overlap([folder, writable, readable])));
}
